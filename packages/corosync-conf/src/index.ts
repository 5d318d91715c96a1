export { differingConfSections, confSectionDigests } from './conf-digests.ts';
export {
  compareConf,
  type ConfChange,
  describeConfChange,
  type ConfReloadGroup,
  mergeReloadableChanges,
} from './compare.ts';
export {
  confArbitratorDevice,
  confDeviceHeartbeatMs,
  confArbitratorTimes,
} from './check/device-checks.ts';
export { getConfValues, setConfValue, withDefaultWaitForAll } from './edit/edit.ts';
export { type ConfArbitrator, setConfArbitrator } from './edit/device.ts';
export {
  addConfLink,
  CONF_LINK_OPTIONS,
  type ConfLinkOption,
  removeConfLink,
  updateConfLink,
} from './edit/links.ts';
export { addConfNode, removeConfNode } from './edit/nodes.ts';
export {
  type EffectiveQuorumConf,
  effectiveQuorumConf,
  waitsForAllNodes,
} from './effective-quorum.ts';
export { describeConfFault } from './fault.ts';
export { reliesOnImpliedEncryption } from './implied-encryption.ts';
export { findLocalConfNode } from './local-node.ts';
export type { ConfNode, CorosyncConf, QuorumDeviceNetConf } from './model.ts';
export { corosyncConfFaultsOnHost, type CorosyncConfHostView } from './check/on-host.ts';
export { type ConfExternalNeeds, confExternalNeeds } from './check/external-needs.ts';
export { isConfOfOtherCluster, REPLACED_CONF_SUFFIX } from './ownership.ts';
export { parseCorosyncConf } from './parse.ts';
export { MCASTPORT_DEFAULT } from './sections/links.ts';
export { DEVICE_PORT_DEFAULT } from './sections/quorum.ts';
export { describeCorosyncQuorumRules } from './rules.ts';
export { COROSYNC_CONF_PATH, COROSYNC_CONF_PLACES, HOLDFAST_CONF_PATH } from './paths.ts';
export { CONF_NODES_MAX, LINKS_MAX } from './sections/nodelist.ts';
