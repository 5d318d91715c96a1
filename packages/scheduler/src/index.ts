export { type PlacementBan, placementBans } from './constraints/bans.ts';
export { scheduleAnswer, scheduleAnswerLines } from './explain/answer.ts';
export type { DecisionCause } from './explain/cause.ts';
export { type CauseRemoval, optionWithout } from './explain/cause-removal.ts';
export { cibWithout } from './explain/cib-without.ts';
export { afterFixText, explainedFailureText } from './explain/failures.ts';
export type { ExplanationLine, LineContent, NodeRejection } from './explain/line.ts';
export type { CauseStatement } from './explain/statement.ts';
export { explainLines, explainText } from './explain/text.ts';
export { finishedManualMoves, hasMovesUntilDone, unfulfilledMoves } from './finished-moves.ts';
export { recheckAt as scheduleRecheckAt } from './output/recheck.ts';
export { schedule, type Schedule, type ScheduleInput } from './schedule.ts';
export { scheduleTimeOf, simulate } from './simulate.ts';
export {
  describeWhatIfSimulationFault,
  type WhatIfInjection,
  type WhatIfOperationResult,
  parseWhatIfOperationResult,
} from './virtual/inject.ts';
export { whatIfDocument } from './virtual/document.ts';
export {
  type NodeLoss,
  type NodeLossOutcome,
  simulateNodeLoss,
  simulateSettling,
} from './virtual/node-loss.ts';
export { simulateWhatIf, type WhatIfResult } from './virtual/whatif.ts';
export { withFailedCheck } from './virtual/failed-check.ts';
