/** Tests timing, races and invalid input, which the recorded stories do not cover. */
import { BLOCK_BYTES, drbdStatus, FENCE_PEER_EXIT } from '@holdfast/simulated-drbd';
import t from 'tap';
import { type VirtualNode, VirtualPair } from './virtual-pair.ts';

const SIZE_BYTES = 64 * BLOCK_BYTES;

/** Returns a connected pair in which haone is primary. */
function startPair(): VirtualPair {
  const pair = new VirtualPair({ sizeBytes: SIZE_BYTES, isSynchronized: true });
  for (const node of pair.nodes) pair.command(node, 'drbdadm up r0');
  pair.advance(10);
  pair.command(pair.haone, 'drbdadm primary r0');
  pair.advance(10);
  return pair;
}

function writeBlock(pair: VirtualPair, block: number): number {
  const request = { offset: block * BLOCK_BYTES, data: Uint8Array.of(1) };
  return pair.device(pair.haone, { kind: 'write', ...request });
}

function reboot(pair: VirtualPair, node: VirtualNode): void {
  pair.powerOff(node);
  pair.powerOn(node);
  pair.command(node, 'drbdadm up r0');
}

void t.test('a promotion waits for the ping timeout if the primary has lost power', (t) => {
  const pair = startPair();
  pair.powerOff(pair.haone);
  const promotion = pair.command(pair.hatwo, 'drbdadm primary r0');
  pair.advance(499);
  t.same(pair.hatwo.handlers, []);
  pair.advance(1);
  t.same(pair.hatwo.handlers, ['fence-peer']);
  t.equal(pair.results.get(promotion), undefined);
  pair.exitHandlers(pair.hatwo, FENCE_PEER_EXIT.fenced);
  t.match(pair.results.get(promotion), { code: 0 });
  t.end();
});

void t.test('only one of two simultaneous promotions succeeds', (t) => {
  const pair = startPair();
  pair.command(pair.haone, 'drbdadm secondary r0');
  pair.advance(10);
  const promotions = pair.nodes.map((node) => pair.command(node, 'drbdadm primary r0'));
  pair.advance(10);
  t.match(
    promotions.map((id) => pair.results.get(id)),
    [{ code: 0 }, { code: 11, stderr: /Multiple primaries/ }],
  );
  t.end();
});

void t.test('a crashed primary gives up the block that only it had, and copies no other', (t) => {
  const pair = startPair();
  pair.isLinkCut = true;
  const write = writeBlock(pair, 7);
  pair.powerOff(pair.haone);
  pair.command(pair.hatwo, 'drbdadm primary r0');
  pair.advance(500);
  pair.exitHandlers(pair.hatwo, FENCE_PEER_EXIT.fenced);
  t.equal(pair.results.get(write), undefined, 'the write was not acknowledged');
  t.equal(pair.haone.image[7 * BLOCK_BYTES], 1);
  pair.isLinkCut = false;
  reboot(pair, pair.haone);
  pair.advance(100);
  t.equal(pair.haone.image[7 * BLOCK_BYTES], 0);
  t.match(pair.haone.state && drbdStatus(pair.haone.state), {
    connection: 'Connected',
    resyncedBytes: BLOCK_BYTES,
  });
  t.end();
});

void t.test('a source fences a target that may not have become inconsistent', (t) => {
  const pair = startPair();
  writeBlock(pair, 0);
  pair.advance(10);
  pair.powerOff(pair.haone);
  pair.advance(2000);
  // Only hatwo's report arrives, so haone starts a resynchronization of which hatwo knows nothing.
  pair.delays = (message) =>
    message.kind === 'packet' && message.from === pair.haone.state?.nonce ? [] : [1];
  reboot(pair, pair.haone);
  pair.advance(100);
  t.equal(pair.haone.state?.connection, 'SyncSource');
  pair.isLinkCut = true;
  pair.advance(2000);
  t.equal(pair.hatwo.state?.disk, 'UpToDate');
  pair.command(pair.haone, 'drbdadm primary r0');
  t.same(pair.haone.handlers, ['fence-peer']);
  t.end();
});

void t.test('invalid device requests fail without changing the disk', (t) => {
  const pair = startPair();
  const data = Uint8Array.of(1, 1);
  for (const offset of [-1, 0.5, NaN, SIZE_BYTES - 1]) {
    const id = pair.device(pair.haone, { kind: 'write', offset, data });
    t.equal(pair.results.get(id), 'ENOSPC', `offset ${offset}`);
  }
  t.notOk(pair.haone.image.includes(1));
  t.equal(pair.results.get(pair.device(pair.hatwo, { kind: 'open', holder: 'fs' })), 'EROFS');
  pair.command(pair.hatwo, 'drbdadm down r0');
  const read = pair.device(pair.hatwo, { kind: 'read', offset: 0, length: 1 });
  t.equal(pair.results.get(read), 'ENODEV');
  t.end();
});

void t.test('a command that is not simulated fails and lists the supported ones', (t) => {
  const pair = startPair();
  const lines = ['drbdadm resize r0', 'drbdadm up --dry-run r0', 'drbdadm up', 'drbdsetup events2'];
  for (const line of lines) {
    const result = pair.results.get(pair.command(pair.haone, line));
    t.match(result, { code: 99, stderr: /not supported by the simulated DRBD.*secondary/ }, line);
  }
  t.end();
});
