/** Tests the choice of a cipher suite with BMCs that reject one in unusual ways. */
import t from 'tap';
import { type Habits, play } from './bench.ts';

const refusing = (at: number, status: number): Habits => ({
  refuse: (_type, number) => (number === at ? status : undefined),
});
const ignoring = (...lost: readonly number[]): Habits => ({
  onDatagram: (number, answers) => (lost.includes(number) ? [] : answers),
});

void t.test('suite 3 follows any refusal or silence, unless the suite was chosen', (t) => {
  let commands = 0;
  const bmcs: readonly Habits[] = [
    ...[0x01, 0x07, 0x09, 0x0a, 0x0b, 0x12, 0xff].flatMap((status) =>
      [1, 2, 3].map((at) => refusing(at, status)),
    ),
    ignoring(1, 2),
    ignoring(2, 3, 4),
    ignoring(4, 5, 6),
    { complete: () => ((commands += 1) === 1 ? 0x81 : 0) },
  ];
  for (const bmc of bmcs) {
    t.match(play({}, bmc, [], 9000).at(-1), /opened with suite 3$/);
    t.notMatch(play({ suites: [17] }, bmc, [], 9000).join(), /suite 3/);
  }
  t.equal(play({ loginMs: 2000 }, ignoring(1), [], 9000).at(-1), '1000 opened with suite 3');
  t.end();
});

void t.test('a BMC with only suite 17 works after it was busy or unreachable', (t) => {
  for (const bmc of [refusing(1, 0x01), ignoring(1, 2), ignoring(1, 2, 3, 4)])
    t.match(play({}, { ...bmc, suites: [17] }, [], 9000).at(-1), /opened with suite 17$/);
  t.end();
});

void t.test('a late acceptance of suite 17 still counts', (t) => {
  let late: readonly Uint8Array[] = [];
  const onDatagram: Habits['onDatagram'] = (number, answers) => {
    if (number === 2) late = answers;
    return number < 3 ? [] : number === 3 ? late : answers;
  };
  t.equal(play({}, { suites: [17], onDatagram }, [], 9000).at(-1), '2000 opened with suite 17');
  t.end();
});

void t.test('wrong credentials are not tried twice, and a refused privilege is reported', (t) => {
  for (const bmc of [{ password: 'other' }, refusing(2, 0x0d), refusing(3, 0x0f)])
    t.notMatch(play({}, bmc, [], 9000).join(), /suite 3/);
  t.match(play({}, { ...refusing(2, 0x0a), suites: [17] }, [], 9000).at(-1), /not allowed/);
  t.end();
});
