/** Tests which results of a monitor `failure-threshold` tolerates. */
import t from 'tap';
import { driven, every, op, web } from './support.ts';

const tolerance = { threshold: 3, expectedRc: 0 };

/** Returns the exit code that is reported after each run, or `-` if there is no report. */
function reports(codes: string, expectedRc: number): string {
  const { ask, tick, exit } = driven();
  ask(every(web, 1000, { tolerance: { ...tolerance, expectedRc } }), 0);
  return Array.from(codes, (rc, run) => {
    tick(run * 1000);
    return (
      exit(run + 1, Number(rc), run * 1000)
        .find((each) => each.startsWith('report'))
        ?.at(-1) ?? '-'
    );
  }).join('');
}

void t.test('only errors that may be transient are tolerated', (t) => {
  const rows = [
    ['01110', 0, '0--10', 'the third failure counts'],
    ['0110110', 0, '0------', 'a success resets the count'],
    ['111', 0, '0-1', 'the first run always has a report'],
    ['0171', 0, '0-71', 'not running'],
    ['0506', 0, '0506', 'not installed or not configured'],
    ['0809', 0, '0809', 'promoted unexpectedly'],
    ['919', 8, '8-9', 'a promoted instance'],
    ['80', 8, '80', 'demoted unexpectedly'],
    ['17', 7, '17', 'a monitor of the Stopped role'],
  ] as const;
  for (const [codes, expectedRc, wanted, why] of rows)
    t.equal(reports(codes, expectedRc), wanted, why);
  t.end();
});

void t.test('a timeout is tolerated, and is a warning until the next success', (t) => {
  const { ask, tick, exit, state } = driven();
  ask(every(web, 1000, { tolerance }), 0);
  exit(1, 0, 0);
  tick(1000);
  t.same(tick(21_000), ['kill #2', 'note operation-timed-out', 'note failure-tolerated']);
  t.same(exit(2, 1, 21_000), []);
  t.match(state.warnings.get(web)?.active, [
    { code: 'monitor-failed', message: /failure 1 .*within 20s/ },
  ]);
  tick(22_000);
  t.same(exit(3, 0, 22_000), []);
  t.equal(state.warnings.size, 0);
  t.end();
});

void t.test('a probe, or a failure after the exit of a process, is not tolerated', (t) => {
  const { ask, tick, exit, send } = driven();
  ask(op(web, 'monitor', { tolerance }), 0);
  t.same(exit(1, 1, 0), ['report web monitor done 1']);
  ask(every(web, 1000, { tolerance }), 0);
  send({ kind: 'process-exited', resource: web }, 1);
  exit(2, 0, 2);
  tick(2);
  t.same(exit(3, 1, 3), ['report web monitor done 1']);
  t.end();
});
