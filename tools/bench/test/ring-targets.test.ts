/** Tests the benchmark's targets and statistics. */
import t from 'tap';
import {
  isBenchmarkComparisonMet,
  isClose,
  isBenchmarkTimeTargetMet,
  latencyRows,
  throughputRow,
} from '#src/ring/judge.js';
import { latencyQuantiles, benchmarkQuantile, messageRate } from '#src/ring/measure.js';
import { alignBenchmarkTable } from '#src/ring/table.js';

void t.test('each message size has its own target', (t) => {
  const rows = [
    { size: 64, ours: 1.5, held: true },
    { size: 64, ours: 1.49, held: false },
    { size: 512, ours: 1.49, held: false },
    { size: 1400, ours: 1.2, held: true },
    { size: 1400, ours: 1.19, held: false },
    { size: 8000, ours: 1, held: true },
    { size: 64_000, ours: 0.99, held: false },
    { size: 64, ours: NaN, held: false },
    { size: 64, ours: 0, held: false },
  ];
  for (const { size, ours, held } of rows)
    t.equal(
      isBenchmarkComparisonMet(throughputRow(size, true, { ours: [ours], theirs: [1] })),
      held,
      `${size} B: ${ours}`,
    );
  t.end();
});

void t.test('a ratio close to its target, on either side, is measured for longer', (t) => {
  const verdicts = [0.7, 0.85, 1.2, 1.3, NaN].map((ours) =>
    isClose(throughputRow(8000, true, { ours: [ours], theirs: [1] })),
  );
  t.same(verdicts, [false, true, true, false, false]);
  t.end();
});

void t.test("runs are compared pairwise, because the host's speed can change between them", (t) => {
  const turns = { ours: [100, 100, 900, 900, 900], theirs: [100, 100, 100, 900, 900] };
  t.match(throughputRow(64, true, turns), { ours: 900, theirs: 100, ratio: 1 });
  t.end();
});

void t.test(
  'latency may be up to 1.2 times the reference at the median, and twice at the 99th percentile',
  (t) => {
    const theirs = [{ p50: 100, p99: 100, p999: 100 }];
    const verdicts = (p50: number, p99: number): boolean[] =>
      latencyRows('sender', false, { ours: [{ p50, p99, p999: 9999 }], theirs }).map(
        isBenchmarkComparisonMet,
      );
    t.same(verdicts(120, 200), [true, true, true]);
    t.same(verdicts(121, 200), [false, true, true]);
    t.same(verdicts(120, 201), [true, false, true]);
    t.end();
  },
);

void t.test('a time target is missed if it is exceeded or has no measurement', (t) => {
  const verdicts = [8000, 8001, NaN].map((ms) =>
    isBenchmarkTimeTargetMet({ what: 'form', ms, atMostMs: 8000 }),
  );
  t.same(verdicts, [true, false, false]);
  t.end();
});

void t.test('rates, quantiles and tables are computed correctly', (t) => {
  const seen = (count: number, lastUs: number): Parameters<typeof messageRate>[0][number] => ({
    kind: 'seen',
    count,
    firstUs: 1_000_000,
    lastUs,
    own: [],
    others: [],
  });
  t.equal(
    messageRate([seen(1001, 2_000_000), seen(501, 2_000_000)]),
    500,
    'the slowest receiver determines the rate',
  );
  t.equal(messageRate([seen(1, 1_000_000)]), 0);
  const numbers = Array.from({ length: 1000 }, (_, index) => 1000 - index);
  t.same(latencyQuantiles(numbers), { p50: 501, p99: 991, p999: 1000 });
  t.ok(Number.isNaN(benchmarkQuantile([], 0.5)));
  t.equal(
    alignBenchmarkTable([
      ['a', 'bb'],
      ['ccc', 'd'],
    ]),
    'a    bb\nccc   d',
  );
  t.end();
});
