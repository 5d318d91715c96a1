import t from 'tap';
import {
  findWalFork,
  formatWalLocation,
  isNewerWalPosition,
  newestWalTimeline,
  parseWalLocation,
  readWalHistory,
  walRangesSince,
  walRecordEnd,
  walSegmentName,
} from '#src/postgres-wal.js';

const at = (timeline: number, text: string) => ({
  timeline,
  location: parseWalLocation(text) ?? 0n,
});

void t.test("WAL locations are parsed and formatted in PostgreSQL's notation", (t) => {
  t.equal(parseWalLocation('0/3000148'), 0x3000148n);
  t.equal(parseWalLocation('16/B374D848\n'), 0x16b374d848n);
  t.equal(parseWalLocation('16'), undefined);
  for (const text of ['0/0', '0/3000148', '16/B374D848']) {
    t.equal(formatWalLocation(parseWalLocation(text) ?? -1n), text);
  }
  t.end();
});

void t.test('the timeline takes precedence over the location', (t) => {
  t.ok(isNewerWalPosition(at(2, '0/10'), at(1, '5/0')));
  t.ok(
    isNewerWalPosition(at(2, '10/0'), at(2, '9/FFFFFFFF')),
    'locations are compared as numbers, not as text',
  );
  t.notOk(isNewerWalPosition(at(2, '0/10'), at(2, '0/10')));
  t.end();
});

void t.test('two histories diverge where the first of them left the common timeline', (t) => {
  const first = readWalHistory(1, undefined);
  const second = readWalHistory(2, '1\t0/3000148\tno recovery target specified\n');
  const third = readWalHistory(3, '1\t0/3000148\tx\n2\t0/5000000\tx\n');
  const rows = [
    [first, first, undefined, 'the same'],
    [first, second, at(1, '0/3000148'), 'the other was promoted'],
    [second, first, at(1, '0/3000148'), 'this one was promoted, the other went on'],
    [second, third, at(2, '0/5000000'), 'the other was promoted later'],
    [
      readWalHistory(2, '1\t0/4000000\tx\n'),
      second,
      at(1, '0/3000148'),
      'both were promoted, and call it timeline 2',
    ],
    [
      readWalHistory(2, '1\t0/3000148\tx\n'),
      readWalHistory(3, '1\t0/3000148\tx\n'),
      at(1, '0/3000148'),
      'both left at the same place',
    ],
  ] as const;
  for (const [own, other, expected, why] of rows) t.same(findWalFork(own, other), expected, why);
  t.end();
});

void t.test('only WAL written after the fork point is lost', (t) => {
  const fork = at(1, '0/3000148');
  t.notOk(isNewerWalPosition(at(1, '0/3000148'), fork));
  t.notOk(isNewerWalPosition(at(1, '0/2000000'), fork), 'the server is behind the fork point');
  t.ok(isNewerWalPosition(at(1, '0/3000180'), fork));
  t.ok(isNewerWalPosition(at(2, '0/3000148'), fork), 'the server was promoted at the fork point');
  const twice = readWalHistory(3, '1\t0/4000000\tx\n2\t0/5000000\tx\n');
  t.same(walRangesSince(twice, fork), [
    { timeline: 1, from: 0x3000148n, to: 0x4000000n },
    { timeline: 2, from: 0x4000000n, to: 0x5000000n },
    { timeline: 3, from: 0x5000000n, to: undefined },
  ]);
  t.end();
});

void t.test('segment names are derived from the timeline and location', (t) => {
  const MIB16 = 16 * 1024 * 1024;
  t.equal(walSegmentName(at(2, '0/3000148'), MIB16), '000000020000000000000003');
  t.equal(walSegmentName(at(1, '16/B374D848'), MIB16), '0000000100000016000000B3');
  t.equal(
    newestWalTimeline(['000000010000000000000003', '0000000A0000000000000003', '0000000B.history']),
    10,
    'a history file may have come from the primary without any segments',
  );
  t.equal(newestWalTimeline([]), undefined);
  t.end();
});

void t.test('the end of a record includes the header of a page that it crosses', (t) => {
  const end = (start: bigint): bigint =>
    walRecordEnd(start, 114, { pageBytes: 0x2000, segmentBytes: 0x1000000 });
  t.equal(end(0x3000028n), 0x30000a0n);
  t.equal(end(0x3001f88n), 0x3002000n);
  t.equal(end(0x3001f90n), 0x3002020n);
  t.equal(end(0x3ffff90n), 0x4000030n);
  t.end();
});
