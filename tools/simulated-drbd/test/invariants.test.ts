/** Tests that the invariant checks detect a corrupted state. */
import { assert } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import { BLOCK_BYTES, checkDrbdInvariants, type DrbdState } from '@holdfast/simulated-drbd';
import t from 'tap';
import { VirtualPair } from './virtual-pair.ts';

/** Returns a connected primary whose device is open. */
function primary(): DrbdState {
  const pair = new VirtualPair({ sizeBytes: BLOCK_BYTES, isSynchronized: true });
  for (const node of pair.nodes) pair.command(node, 'drbdadm up r0');
  pair.advance(10);
  pair.command(pair.haone, 'drbdadm primary r0');
  pair.advance(10);
  pair.device(pair.haone, { kind: 'open', holder: 'writer' });
  assert(pair.haone.state !== undefined, 'haone has power');
  return pair.haone.state;
}

void t.test('a corrupted node is detected', (t) => {
  expectViolations(t, primary, checkDrbdInvariants, [
    ['two primaries', (s) => (s.peerRole = 'Primary')],
    ['has current data', (s) => (s.disk = 'Outdated')],
    ['only a primary is open', (s) => (s.role = 'Secondary')],
    ['the primary role is stored', (s) => (s.metadata = undefined)],
    ['a session exists', (s) => (s.session = undefined)],
    ['is inconsistent', (s) => (s.connection = 'SyncTarget')],
  ]);
});
