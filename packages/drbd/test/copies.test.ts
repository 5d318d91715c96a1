/** Tests two DRBD copies that were disconnected: which data only one of them has, and which data may be discarded. */
import assert from 'node:assert/strict';
import {
  type DrbdCopy,
  drbdUnsyncedBytes,
  hasRoomForDrbdCopy,
  judgeDrbdPair,
  noteDrbdAloneTime,
  planDrbdRecovery,
  readDrbdCopies,
  readDrbdGenerations,
} from '@holdfast/drbd';
import { CommandPair, testEachVersion } from '@holdfast/simulated-drbd/test/command-pair.js';
import t from 'tap';
import { compareGenerations, parseGenerations } from '#src/generations.js';
import { statusOf } from './samples.js';

async function copiesOf(pair: CommandPair): Promise<readonly DrbdCopy[]> {
  const copies: DrbdCopy[] = [];
  for (const node of ['haone', 'hatwo']) {
    const host = {
      run: (command: readonly string[]) =>
        Promise.resolve(pair.run(node, command) ?? { code: 1, stdout: '', stderr: '' }),
    };
    const found = await readDrbdCopies(host, node);
    assert(found.ok, found.ok ? '' : found.fault);
    copies.push(...found.value);
  }
  return copies;
}

function up(pair: CommandPair): void {
  for (const node of ['haone', 'hatwo']) pair.drbdadm(node, 'up');
}

testEachVersion('a split brain is distinguished from an outdated copy', async (t, version) => {
  const pair = new CommandPair({ version }).start();
  const judge = async (): Promise<unknown> => {
    const [one, other] = await copiesOf(pair);
    assert(one && other);
    return judgeDrbdPair(one, other);
  };
  t.same(await judge(), { kind: 'connected' });
  pair.cutLink();
  pair.write('haone', 'a');
  t.same(await judge(), { kind: 'ahead', node: 'haone' });
  t.match(planDrbdRecovery(await copiesOf(pair), 'hatwo'), {
    fault: /is not in split brain: haone has all of the other node's data plus newer changes/,
  });
  pair.drbdadm('hatwo', 'primary');
  pair.write('hatwo', 'b');
  pair.write('hatwo', 'c');
  t.same(await judge(), { kind: 'diverged' });
  pair.restoreLink();
  t.same(await judge(), { kind: 'diverged' }, 'the nodes refuse to reconnect');
  const copies = await copiesOf(pair);
  t.same(copies.map(drbdUnsyncedBytes), [4096, 8192]);
  t.match(planDrbdRecovery(copies, 'haone'), {
    fault: /r0 is promoted on hatwo, whose data would be discarded/,
  });
  pair.drbdadm('hatwo', 'secondary');
  t.match(planDrbdRecovery(await copiesOf(pair), 'haone'), {
    value: { kept: { node: 'haone' }, dropped: { node: 'hatwo' } },
  });
  t.match(planDrbdRecovery(await copiesOf(pair), 'hathree'), { fault: /on haone, hatwo/ });
});

testEachVersion('no data is discarded if the state is uncertain', async (t, version) => {
  const pair = new CommandPair({ version });
  up(pair);
  pair.cutLink();
  for (const node of ['haone', 'hatwo']) pair.drbdadm(node, 'primary');
  pair.drbdadm('hatwo', 'secondary');
  const [one, other] = await copiesOf(pair);
  assert(one && other);
  t.match(planDrbdRecovery([one, other], 'haone'), { ok: true });
  const table: readonly (readonly [string, readonly DrbdCopy[], RegExp])[] = [
    ['the other one is down', [one, { ...other, status: undefined }], /must be up on both nodes/],
    ['nobody knows its generations', [one, { ...other, generations: [] }], /cannot compare/],
    [
      'the other one did not answer',
      [one],
      /only the copy on haone was found; hatwo must be reachable/,
    ],
    ['three copies', [one, other, { ...other, node: 'hathree' }], /more than two copies/],
    [
      'what is kept is not whole',
      [{ ...one, status: statusOf('StandAlone Secondary/Unknown Inconsistent/DUnknown') }, other],
      /cannot be kept: its disk is Inconsistent/,
    ],
  ];
  for (const [why, copies, fault] of table)
    t.match(planDrbdRecovery(copies, 'haone'), { ok: false, fault }, why);
});

void t.test('generations are compared as described in the DRBD user’s guide', (t) => {
  /** MODEL: simulated output of `drbdadm get-gi`. */
  const gi = (...uuids: readonly string[]): string =>
    `${[0, 1, 2, 3].map((at) => (uuids[at] ?? '').padStart(16, '0')).join(':')}:1:1:0:0:0:0:0\n`;
  const table: readonly (readonly [string, string, string, string | undefined])[] = [
    ['equal, and one is a primary', gi('A1'), gi('A0'), 'equal'],
    ['changes are tracked since the other’s', gi('B0', 'A0'), gi('A0'), 'ahead'],
    ['the other one has gone on', gi('A0'), gi('B1', 'A0'), 'behind'],
    ['an old backup', gi('C0', '', 'B0', 'A0'), gi('A0'), 'ahead'],
    ['both have gone on', gi('B1', 'A0'), gi('C0', 'A0'), 'diverged'],
    ['a common past', gi('B0', '', 'A0'), gi('C0', 'A0'), 'diverged'],
    ['strangers', gi('B0', 'A0'), gi('D0', 'C0'), 'unrelated'],
    ['a new disk', gi('4'), gi('A0'), 'behind'],
    ['two volumes, one behind', gi('B0', 'A0') + gi('A0'), gi('A0') + gi('A0'), 'ahead'],
    ['two volumes, crossed', gi('B0', 'A0') + gi('A0'), gi('A0') + gi('B0', 'A0'), 'diverged'],
    ['one does not say', gi('A0'), '', undefined],
  ];
  for (const [why, one, other, wanted] of table)
    t.equal(compareGenerations(parseGenerations(one), parseGenerations(other)), wanted, why);
  t.end();
});

void t.test('periods without the peer are recorded until the copies are in sync', (t) => {
  const alone = statusOf('WFConnection Primary/Unknown UpToDate/DUnknown');
  const resync = statusOf('SyncSource Primary/Secondary UpToDate/Inconsistent');
  const first = noteDrbdAloneTime([], alone, 1000);
  const later = noteDrbdAloneTime(first, alone, 11_000);
  t.match(later, [{ from: /00:00:01/, to: /00:00:11/, isOver: false }]);
  const over = noteDrbdAloneTime(later, resync, 21_000);
  t.match(over, [{ to: /00:00:11/, isOver: true }]);
  t.equal(noteDrbdAloneTime(over, resync, 31_000), over, 'nothing to write');
  t.equal(noteDrbdAloneTime(over, alone, 41_000).length, 2);
  const connected = statusOf('Connected Primary/Secondary UpToDate/UpToDate');
  t.same(noteDrbdAloneTime(over, connected, 51_000), [], 'the other copy has all the data');
  t.end();
});

void t.test('a backup copy is kept only if it does not fill the disk', (t) => {
  const GIB = 1024 ** 3;
  const disk = { freeBytes: 10 * GIB, totalBytes: 100 * GIB };
  t.equal(hasRoomForDrbdCopy(5 * GIB, disk), true);
  t.equal(hasRoomForDrbdCopy(5 * GIB + 1, disk), false, '5% of the disk stays free');
  t.equal(hasRoomForDrbdCopy(1, { freeBytes: 100 * 1024 ** 2, totalBytes: GIB }), false);
  t.end();
});

testEachVersion('the metrics leave a volume that is down alone', async (t, version) => {
  const pair = new CommandPair({ version });
  const commands: string[] = [];
  const host = {
    run: (command: readonly string[]) => {
      commands.push(command.join(' '));
      return Promise.resolve(pair.run('haone', command) ?? { code: 1, stdout: '', stderr: '' });
    },
  };
  t.strictSame(await readDrbdGenerations(host, ['r0']), {});
  t.notMatch(commands.join('\n'), 'get-gi', 'its backing device is not opened');
  up(pair);
  t.equal((await readDrbdGenerations(host, ['r0']))['r0']?.length, 1);
  t.strictSame(await readDrbdGenerations(host, ['other']), {});
});
