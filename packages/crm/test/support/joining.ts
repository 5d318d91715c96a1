/** Fixtures for a small cluster and a joining host. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Test } from 'tap';

/** Returns the corosync.conf of a one-node cluster, with additional lines in `totem`. */
export function confOf(totem: string): string {
  return `totem {
  version: 2
  cluster_name: ha
  transport: knet
${totem}}
nodelist {
  node {
    ring0_addr: 192.0.2.1
    name: haone
    nodeid: 1
  }
}
quorum {
  provider: corosync_votequorum
}
`;
}

export function temporaryRoot(t: Test): string {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-admit-'));
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  return root;
}

export const NEWCOMER = {
  node: 'hatwo',
  addresses: ['192.0.2.2'],
  isReplacement: false,
  isRepeated: false,
};
