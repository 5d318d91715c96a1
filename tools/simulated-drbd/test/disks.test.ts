/** Tests disk faults, and compares the refusals and states with the recordings of DRBD 9. */
import { readRecording } from '@holdfast/drbd/test/recordings.js';
import {
  BLOCK_BYTES,
  type CommandResult,
  drbdStatus,
  FENCE_PEER_EXIT,
} from '@holdfast/simulated-drbd';
import t, { type Test } from 'tap';
import { type VirtualNode, VirtualPair } from './virtual-pair.ts';

const STATE_FIELDS = /"(role|suspended(-fencing)?|peer-role|[a-z-]*(state|pending))": ?[^,\s}]+/g;

function startPair(primary: 'haone' | 'hatwo' = 'haone'): VirtualPair {
  const config = { resource: 'shop', version: 9, lacksVerifyAlgorithm: true } as const;
  const pair = new VirtualPair({ sizeBytes: 4 * BLOCK_BYTES, isSynchronized: true, config });
  for (const node of pair.nodes) run(pair, node, 'drbdadm up shop');
  run(pair, pair[primary], 'drbdadm primary shop');
  return pair;
}

/** Returns undefined if the command blocks. */
function run(pair: VirtualPair, node: VirtualNode, line: string): CommandResult | undefined {
  const id = pair.command(node, line);
  pair.advance(10);
  return pair.results.get(id) as CommandResult | undefined;
}

function write(pair: VirtualPair, node = pair.haone): number {
  const id = pair.device(node, { kind: 'write', offset: 0, data: Uint8Array.of(1) });
  pair.advance(10);
  return id;
}

/** Runs the recorded DRBD commands in order. Names, offsets and the process that holds the device may differ. */
function replay(t: Test, pair: VirtualPair, name: string): void {
  const node = name.endsWith('n1') ? pair.haone : pair.hatwo;
  for (const { command, code, output } of readRecording(name)) {
    if (!/^drbd(?!setup show)/.test(command)) continue;
    const expected = output
      .replace('peer n1', 'peer haone')
      .replace('/dev/mapper/d1', '/dev/vdb')
      .replace(/,\d+\) in/, ',0) in')
      .replace(/additional info from kernel:\ndrbd0 opened.*\n|\[\n\]\n\n/, '');
    const result = run(pair, node, command);
    t.same(
      [result?.code, result?.stderr],
      [code, code === 0 ? '' : expected],
      `${name}: ${command}`,
    );
  }
}

function compareStates(t: Test, pair: VirtualPair, state: string): void {
  const fields = (json = ''): unknown =>
    json
      .match(STATE_FIELDS)
      ?.map((each) => each.replace(' ', ''))
      .sort();
  for (const [index, node] of pair.nodes.entries()) {
    const [recorded] = readRecording(`${state}.n${index + 1}`);
    t.same(
      fields(run(pair, node, 'drbdsetup status --json')?.stdout),
      fields(recorded?.output) ?? [],
      state,
    );
  }
}

void t.test('a healthy pair refuses the commands that DRBD 9 refuses', (t) => {
  const pair = startPair('hatwo');
  pair.device(pair.hatwo, { kind: 'open', holder: 'mount' });
  replay(t, pair, 'commands-on-primary.n2');
  replay(t, pair, 'commands-on-secondary.n1');
  t.end();
});

void t.test('a diskless secondary leaves only by force, and a new disk gets the data', (t) => {
  const pair = startPair();
  pair.setDisk(pair.hatwo, 'failing');
  t.equal(pair.results.get(write(pair)), 'done');
  compareStates(t, pair, '05-secondary-disk-failed');
  t.same(pair.haone.handlers, []);
  replay(t, pair, '12-stopping-a-diskless-secondary.n2');
  t.match(pair.haone, { handlers: ['fence-peer'], state: { isSuspended: true } });
  t.match(pair.hatwo.metadata, { wasUpToDate: true }, 'the failed disk still looks current');
  pair.powerOff(pair.hatwo);
  pair.hatwo.metadata = undefined;
  pair.powerOn(pair.hatwo);
  replay(t, pair, '13-new-disk.n2');
  compareStates(t, pair, '01-in-sync');
  t.equal(pair.hatwo.image[0], 1);
  t.end();
});

void t.test('a diskless primary depends on its peer until its disk is attached again', (t) => {
  const pair = startPair('hatwo');
  const { haone, hatwo } = pair;
  pair.setDisk(hatwo, 'failing');
  const requests = [pair.device(hatwo, { kind: 'read', offset: 0, length: 1 }), write(pair, hatwo)];
  t.same(
    requests.map((id) => pair.results.get(id)),
    ['done', 'done'],
  );
  t.same([haone.image[0], hatwo.image[0]], [1, 0]);
  compareStates(t, pair, '04-primary-disk-failed');
  t.match(run(pair, haone, 'drbdadm down shop'), { code: 11 });
  t.match(run(pair, haone, 'drbdadm detach shop'), { code: 17 });
  run(pair, haone, 'drbdsetup disconnect shop 1 --force');
  t.equal(pair.results.get(write(pair, hatwo)), 'EIO');
  pair.setDisk(hatwo, 'healthy');
  t.match(run(pair, hatwo, 'drbdadm attach shop'), { stderr: /data we lost last/ });
  run(pair, haone, 'drbdadm connect shop');
  run(pair, hatwo, 'drbdadm attach shop');
  t.same([hatwo.state?.disk, hatwo.image[0]], ['UpToDate', 1]);
  t.end();
});

void t.test("a primary's hanging disk blocks writes until it is detached by force", (t) => {
  const pair = startPair();
  pair.setDisk(pair.haone, 'hanging');
  const writes = [write(pair), write(pair), write(pair)];
  pair.advance(190_000);
  compareStates(t, pair, '14-primary-disk-hangs');
  run(pair, pair.haone, 'drbdsetup detach 0 --force');
  t.same(
    writes.map((id) => pair.results.get(id)),
    ['done', 'done', 'done'],
  );
  t.match(pair.haone.state && drbdStatus(pair.haone.state), {
    disk: 'Failed',
    io: { writtenBytes: 0 },
  });
  t.equal(run(pair, pair.haone, 'drbdadm down shop'), undefined);
  t.end();
});

void t.test('a primary waits for a slow peer, and drops one that hangs', (t) => {
  const pair = startPair();
  for (const [condition, waitMs, handlers] of [
    ['slow', 3000, []],
    ['hanging', 41_000, ['fence-peer']],
  ] as const) {
    pair.setDisk(pair.hatwo, condition);
    const id = write(pair);
    pair.advance(waitMs);
    t.same([pair.results.get(id), pair.haone.handlers], [undefined, []]);
    pair.advance(3000);
    pair.exitHandlers(pair.haone, FENCE_PEER_EXIT.outdated);
    t.same([pair.results.get(id), pair.haone.handlers], ['done', handlers]);
  }
  t.end();
});
