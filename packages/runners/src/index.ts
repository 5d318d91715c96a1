export { unitsAtBoot } from './boot-units.ts';
export type { FenceAgentRunnerExit } from './work.ts';
export { endLeftoverProcesses } from './leftovers.ts';
export { createRunners, type Runners } from './runners.ts';
export { writeAgentSecret } from './secrets.ts';
export {
  createStandaloneRunner,
  type StandaloneRun,
  type StandaloneRunner,
  type StandaloneRunEnd,
} from './standalone.ts';
export { isTypeScriptFile, whyNoTypeScript } from './typescript-hooks.ts';
