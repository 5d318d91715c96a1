export { RING_GC_FLAG } from './collector.ts';
export { beginRingIncarnation } from './number-files.ts';
export { ringIncarnationFromClock } from './clock-incarnation.ts';
export type { HostLinkEvent } from './contract.ts';
export type { RingThreadOptions } from './options.ts';
export { defaultRingThreadOptions } from './default-ring-options.ts';
export { type RingThread, startRingThread } from './ring-thread.ts';
export type { RingThreadStatus } from './thread-messages.ts';
