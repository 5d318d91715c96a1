export { type Keeper, startKeeper } from './start.ts';
export { notAWatchdog } from './device.ts';
export { inspectWatchdogKeeperSlots } from './sbd-slots.ts';
export { isSoftdog, watchdogInUse, watchdogRisk } from './device-timeout.ts';
