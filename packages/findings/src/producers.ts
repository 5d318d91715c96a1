/** The producers have their own entry point, so that a command that only shows findings does not load them. */
export { withAcceptance } from './producers/acceptance.ts';
export { cablingFindings, exposedRingAddresses } from './producers/cabling.ts';
export {
  changeFinding,
  liveMigrationFinding,
  PATCH_STANDBY,
  patchFinding,
  withPatchAdvice,
} from './producers/changes.ts';
export { clientLinkFindings } from './producers/client-links.ts';
export { cibFileFindings, clusterWarningTexts, collectFindings } from './producers/collect.ts';
export {
  findingsOfTexts,
  ringFindings,
  type TextsByCode,
  valueFindings,
} from './producers/daemon.ts';
export {
  delayText,
  fenceDelayFindings,
  SET_DELAY_COMMAND,
  withheldDelayFinding,
} from './producers/fence-delay.ts';
export { fencingSettingFindings } from './producers/fencing.ts';
export type { FindingsInput } from './producers/input.ts';
export {
  diskSpace,
  HOST_DIRECTORIES,
  type HostFacts,
  hostFindings,
  offlineFinding,
} from './producers/nodes.ts';
export {
  checkFailingSinceMs,
  type ServiceCheckFacts,
  serviceCheckFindings,
} from './producers/service-checks.ts';
export { standingFindings } from './producers/standing.ts';
