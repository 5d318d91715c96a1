export { linksSettings } from './links.ts';
export { nodeMachineSettings } from './node.ts';
export { qdeviceConfig } from './qdevice.ts';
export { quorumConfig } from './quorum.ts';
export { ringConfig, ringTimeoutsFromConf } from './ring.ts';
