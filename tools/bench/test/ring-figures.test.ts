/** Tests the benchmark's statistics. */
import t from 'tap';
import { recordedRatios } from '#src/recorded.js';
import { latencyRows, ringRatios, throughputRow } from '#src/ring/figures.js';
import { latencyQuantiles, benchmarkQuantile, messageRate } from '#src/ring/measure.js';
import { alignBenchmarkTable } from '#src/ring/table.js';

void t.test('the encrypted comparison, and only that, yields every recorded ratio', (t) => {
  const latencies = { ours: [latencyQuantiles([2])], theirs: [latencyQuantiles([1])] };
  const rows = [
    ...['sender', 'receiver'].flatMap((where) => latencyRows(where, true, latencies)),
    ...[64, 1400, 64_000].map((size) => throughputRow(size, true, { ours: [2], theirs: [1] })),
  ];
  const twice = { ours: 2, theirs: 1 };
  const comparison = { isSealed: true, rows, formedMs: twice, memoryKb: twice };
  for (const figure of recordedRatios('ring').keys())
    t.equal(ringRatios([comparison])[figure], 2, figure);
  t.strictSame(ringRatios([{ ...comparison, isSealed: false }]), {});
  t.end();
});

void t.test("runs are compared pairwise, because the host's speed can change between them", (t) => {
  const turns = { ours: [100, 100, 900, 900, 900], theirs: [100, 100, 100, 900, 900] };
  t.match(throughputRow(64, true, turns), { ours: 900, theirs: 100, ratio: 1 });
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
