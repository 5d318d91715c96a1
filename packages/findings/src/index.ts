export {
  FINDING_CODES,
  FINDING_IMPACTS,
  type FindingCode,
  type FindingImpact,
  findingRule,
} from './codes.ts';
export { hasForecastFailed, isSameForecastCause, PATCH_KIND, silentMembers } from './conditions.ts';
export {
  alarmingFindings,
  distinctProblems,
  effectiveImpact,
  findingBlocks,
  findingsFrom,
  findingText,
  isLatentCause,
  isSameProblem,
  isWarningFinding,
  newFinding,
  inconclusiveFindings,
  unexaminedFindings,
} from './finding.ts';
export { companionOrders, type RecipeUpdate, recipeUpdates } from './outdated-recipes.ts';
export {
  ageText,
  failingResourceText,
  fenceDrillCommand,
  resourceWarningText,
  splitWarningFix,
} from './texts.ts';
export { withOneRehearsal } from './rehearsal-advice.ts';
export { unmonitoredFindings } from './unmonitored.ts';
