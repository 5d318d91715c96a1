export { adviseFencing, powerEvidence } from './evidence.ts';
export { powerMonitor, powerMonitorDeadline, stepPowerMonitor } from './machine.ts';
export type { PowerMember, PowerMonitorEffect, PowerMonitorInput } from './protocol.ts';
export { isPowerQueryCall } from './queries.ts';
export {
  doubtedDevices,
  isPeerResponding,
  misreportText,
  recordsWithVerifiedLevels,
  silentSince,
  SURVIVAL_ADVICE,
} from './verification.ts';
export type { PowerMonitorState } from './state.ts';
export { type PowerFinding, powerMonitorStatus } from './status.ts';
export { pathKey } from './records.ts';
export {
  hasNeighborEvidence,
  neighborNotes,
  waiverRaceNotes,
  yieldToPeerMs,
} from './neighbor/advice.ts';
export type {
  NeighborAnnouncement,
  NeighborResult,
  NeighborTask,
  PairFacts,
} from './neighbor/protocol.ts';
export { isLateAgainst, isLatenessWatched } from './neighbor/lateness.ts';
