/**
 * Observes the StatefulSet without Kubernetes. Its Pod appends `NODE UID` to a shared file ten times per second. The
 * hosts share one kernel, so the lines are in the order in which they were written.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export function readLedger({ share }: SystemdHosts): readonly string[] {
  return readFileSync(join(share, 'ledger'), { encoding: 'utf8', flag: 'a+' })
    .split('\n')
    .slice(0, -1);
}

/** Describes the first Pod that wrote after its successor had started, or returns undefined if there is none. */
export function findOverlap(ledger: readonly string[]): string | undefined {
  const turns = ledger.filter((pod, index) => pod !== ledger[index - 1]);
  const late = turns.findIndex((pod, index) => turns.indexOf(pod) < index);
  return late < 0 ? undefined : `${turns[late] ?? ''} wrote after ${turns[late - 1] ?? ''}`;
}
