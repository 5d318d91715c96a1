/** The explanations of problems. They have their own entry point, because they load the scheduler. */
export { explainAbsentNode } from './absent-node.ts';
export { diskWayOut, explainDiskTrouble } from './disk.ts';
export {
  type Answer,
  answerLines,
  type FullAnswer,
  fullAnswerLines,
  namesText,
  secondsText,
  timeText,
  wayOut,
  type WayOut,
  wayOutText,
} from './explanation.ts';
export { clusterFacts, type ClusterFacts } from './facts.ts';
export { explainFence, explainOpenFence, fencingAdditions, nodesToFence } from './fence.ts';
export { explainDownLink, interfaceFault } from './links.ts';
export { statusProblems } from './problems.ts';
export { explainNoQuorum, explainQuorum } from './quorum.ts';
export { explainStop, findBlockedStops, findFailedStops, isStopOf } from './stop.ts';
export { explainedStatusText, type StatusToExplain } from './status-text.ts';
