export {
  answersFromFenceDevice,
  type FenceDeviceSetup,
  type FenceKind,
  fenceKindCaveat,
  fenceKindNamed,
  fenceKindOfAgent,
  ownFenceDeviceId,
  sharedFenceDisks,
} from './fence-kinds.ts';
export {
  type HostAddress,
  isPossibleMemberAddress,
  linkCandidates,
  type SharedNetwork,
  unusedSharedNetworks,
} from './host-network.ts';
export { inheritedPduParameters } from './inherited-parameters.ts';
export { formatJoinCode, JOIN_SECRET_BYTES, type JoinCode, parseJoinCode } from './join-code.ts';
export {
  CLUSTER_STATE_PATH,
  firstNodeConf,
  type NewNodeInput,
  newNodeSteps,
  ARBITRATOR_CERTIFICATE_PATH,
  ARBITRATOR_CERTIFICATE_PATHS,
  type NodeWatchdog,
  WATCHDOG_CONF_PATH,
} from './node-files.ts';
export { kubernetesAgentManifest } from './kubernetes-manifest.ts';
export { SECOND_PDU_SUFFIX, singleOutletRisks } from './pdu.ts';
export {
  answerSetupUnattended,
  checkPromptedAnswer,
  checkSetupAnswer,
  type SetupAnswers,
  type SetupQuestion,
} from './question.ts';
export {
  fenceQuestions,
  firstNodeQuestions,
  joiningNodeQuestions,
  NO_ARBITRATOR,
  parseArbitratorLogin,
} from './questions.ts';
export {
  completedSetupStep,
  formatSetupRecord,
  parseSetupRecord,
  type CompletedSetupStep,
  type SetupRecord,
  type SetupStep,
  type SetupUndo,
  planSetupStepUndo,
  planSetupUndo,
} from './steps.ts';
