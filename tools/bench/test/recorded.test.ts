/** Tests that the benchmarks page has every recorded ratio, and that they are applied to the right figures. */
import t from 'tap';
import { CIB_FIGURES } from '#src/cib/measures.js';
import { FAILOVER_ROWS } from '#src/failover/rows.js';
import { IDLE_FIGURES } from '#src/idle/figures.js';
import { type BenchmarkName, ratioInRow, RECORDED_ROWS, recordedRatios } from '#src/recorded.js';
import { RUNTIME_FIGURES } from '#src/runtime/figures.js';
import { type Row, schedulerRatios } from '#src/scheduler/figures.js';

const PAGE = `
| 16 writers | 0.5 ms | 1 ms | 2 ms |
| ratio      | at most 0.15 × Pacemaker's |
| memory     | 1,200 MB (Pacemaker: 600 MB) |
| units      | 500 ms | 2 s |
| alone      | 0.3 s | not measured |
| twice      | 1 |
| twice      | 2 |
`;

void t.test('a ratio is read only from an unambiguous row', (t) => {
  t.equal(ratioInRow(PAGE, '16 writers'), 0.25);
  t.equal(ratioInRow(PAGE, '16 writers', 1), 0.5);
  t.equal(ratioInRow(PAGE, 'ratio'), 0.15);
  t.equal(ratioInRow(PAGE, 'memory'), 2);
  t.throws(() => ratioInRow(PAGE, 'units'), /same unit/);
  t.throws(() => ratioInRow(PAGE, 'alone'), /needs a ratio/);
  t.throws(() => ratioInRow(PAGE, 'twice'), /found 2/);
  t.throws(() => ratioInRow(PAGE, 'writers'), /found 0/);
  t.end();
});

void t.test('the page has every recorded ratio', (t) => {
  for (const name of Object.keys(RECORDED_ROWS) as BenchmarkName[])
    for (const [figure, { ratio }] of recordedRatios(name))
      t.ok(ratio > 0 && Number.isFinite(ratio), `${name}: ${figure}`);
  t.end();
});

void t.test('the recorded figures have the names of measured ones', (t) => {
  const unknown = (name: BenchmarkName, measured: object): string[] =>
    Object.keys(RECORDED_ROWS[name]).filter((figure) => !(figure in measured));
  t.strictSame(unknown('cib', CIB_FIGURES), []);
  t.strictSame(unknown('idle', IDLE_FIGURES), []);
  t.strictSame(unknown('runtime', RUNTIME_FIGURES), []);
  t.strictSame(unknown('failover', { ...FAILOVER_ROWS, idle: true }), []);
  t.strictSame(unknown('scheduler', schedulerRatios([])), []);
  t.end();
});

void t.test('the scheduler is compared only at the recorded sizes', (t) => {
  const row = (n: number, nodes: number, state: Row['state'], cost: number): Row => ({
    ...{ n, nodes, state },
    engine: { wallMs: 0, cpuMs: cost, peakMb: cost },
    reference: { wallMs: 0, cpuMs: 10, peakMb: 1 },
  });
  const ratios = schedulerRatios([
    ...[row(1000, 8, 'fresh', 1), row(1000, 8, 'steady', 2), row(5000, 8, 'fresh', 3)],
    ...[row(1000, 2, 'fresh', 99), row(1000, 8, 'failover', 99), row(100, 8, 'fresh', 99)],
  ]);
  t.strictSame(ratios, { cpu1000: 0.2, memory1000: 2, cpu5000: 0.3, memory5000: 3 });
  t.end();
});
