export { writeSlotMessage, readNodeSlots } from './node-slots.ts';
export { createSbdDisk, openSbdDisk, SbdDisk, type SbdTimes, type SbdSlot } from './disk.ts';
export { isSbdFencingMessage, type SbdHeader, type SbdMessage, SBD_MESSAGES } from './format.ts';
export { readSbdDiskUuid, sbdHeaderUuid } from './disk-id.ts';
export { awaitPendingSlotTest, testNodeSlots } from './slot-test.ts';
