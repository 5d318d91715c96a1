export { type Keeper, startKeeper } from './start.ts';
export { notAWatchdog } from './device.ts';
export { inspectWatchdogKeeperSlots } from './sbd-slots.ts';
export { watchdogInUse } from './device-timeout.ts';
