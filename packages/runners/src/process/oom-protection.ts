/** Protects this process from the OOM killer, without passing the protection on to agents and their services. */
import { readFileSync, writeFileSync } from 'node:fs';

const ADJUSTMENT_FILE = '/proc/self/oom_score_adj';

/** This is not the minimum, so that the kernel can still end a daemon that itself uses all of the memory. */
const PROTECTED = -900;

/** Returns false if the process lacks CAP_SYS_RESOURCE. A stronger protection that was inherited is kept. */
export function protectFromOomKiller(): boolean {
  return readAdjustment() <= PROTECTED || writeAdjustment(PROTECTED);
}

/** Calls `spawn` without the protection. Resetting the child afterward would miss the processes that it has started. */
export function withoutOomProtection<Child>(spawn: () => Child): Child {
  const own = readAdjustment();
  if (own >= 0) return spawn();
  writeAdjustment(0);
  try {
    return spawn();
  } finally {
    writeAdjustment(own);
  }
}

function readAdjustment(): number {
  try {
    return Number(readFileSync(ADJUSTMENT_FILE, 'latin1'));
  } catch {
    return 0;
  }
}

function writeAdjustment(value: number): boolean {
  try {
    writeFileSync(ADJUSTMENT_FILE, String(value));
    return true;
  } catch {
    return false;
  }
}
