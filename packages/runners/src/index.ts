export { isDaemonDisabledAtBoot, unitsAtBoot } from './systemd/boot-units.ts';
export type { ContainerSelector } from './systemd/guards/containers.ts';
export { removeUnitGuards } from './systemd/guards/files.ts';
export {
  type ConfiguredDatabase,
  type ConfiguredMount,
  mayAddGuard,
} from './systemd/guards/guards.ts';
export type { ConfiguredService } from './systemd/node-units.ts';
export type { UnitWarning } from './systemd/unit-warnings.ts';
export type { FenceAgentRunnerExit } from './types.ts';
export { endLeftoverProcesses } from './journal/leftovers.ts';
export { createRunners, type Runners, type RunnersOptions } from './runners.ts';
export { agentStateDirectory } from './ocf/state-directory.ts';
export { writeAgentSecret } from './ocf/secrets.ts';
export { createStandaloneRunner, type StandaloneRunner } from './ocf/standalone.ts';
export {
  protectFromOomKiller,
  setPriorityQuietly,
  sharePriorityWith,
  spawnUnprotected,
} from './process/protection.ts';
export type { PreflightRequest } from './preflight/request.ts';
export { fenceModuleCommand } from './fence/library-script.ts';
export {
  createStandaloneFenceRunner,
  type StandaloneFenceEnd,
  type StandaloneFenceRun,
} from './fence/standalone.ts';
export { findAgentModules, findPackageAgentModules } from './plugins/discovery.ts';
export { provideAgentLibrary } from './plugins/agent-library.ts';
export type { TimerLedger, TimerRecord } from './systemd/timers/jobs.ts';
export { providedPath } from './preflight/provided.ts';
export { probePorts } from './preflight/port-probes.ts';
export type { PortProbeRequest, PortProbeResult } from './preflight/request.ts';
