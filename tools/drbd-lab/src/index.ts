export type { DrbdNodeStatus, FencingPolicy, InjectedBug } from '@holdfast/simulated-drbd';
export { connectDrbdDevice, type DrbdDevice, DrbdDeviceError } from './device.ts';
export { readDrbdImage, readDrbdNodeStatus } from './files.ts';
export {
  drbdEnvironment,
  type DrbdLabNode,
  drbdMachineCommand,
  type DrbdPairOptions,
  installDrbdPair,
  setDrbdDisk,
  setDrbdFencing,
  setDrbdLink,
} from './install.ts';
export { drbdCommandDirectory, drbdLogPath } from './paths.ts';
