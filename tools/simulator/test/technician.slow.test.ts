/** Tests the technician's histories. The mutations in `repairs.json` test that their checks find bugs. */
import t from 'tap';
import { drawScenario } from '#src/draw/scenario.js';
import { STYLES } from '#src/draw/styles.js';
import { simulate } from '#src/run/simulate.js';
import { formatScenario, parseScenario } from '#src/scenario/file.js';
import type { ClusterDesign, Scenario } from '#src/scenario/scenario.js';
import { MOVE_KINDS } from '#src/technician/technician.js';

const PAIR: ClusterDesign = {
  ...{ nodes: 2, tokenMs: 1000, links: 1, slowestDeviceMs: 600, quorum: { wait_for_all: '1' } },
  fencing: 'pdu-per-node',
  arbitrator: 'ffsplit',
  properties: { 'resume-policy': 'safe' },
  resourceDefaults: { 'resource-stickiness': '100' },
  resources: [{ id: 'web', kind: 'service', monitorS: 30 }],
};

function historyOf(node: string, ...kinds: string[]): Scenario {
  const moves = kinds.map((kind) => ({ kind, node, pauseMs: 0 }));
  return { seed: 1, level: 'memberships', cluster: PAIR, moves, steps: [], lengthMs: 0 };
}

void t.test('the seeds draw every kind of move on two to five nodes', (t) => {
  const drawn = Array.from({ length: 100 }, (_, seed) =>
    drawScenario({ seed, exercise: seed < 90 ? 'technician' : 'advice' }),
  );
  const kinds = new Set(drawn.flatMap(({ moves = [] }) => moves.map(({ kind }) => kind)));
  t.same([...kinds].sort(), Object.keys(MOVE_KINDS).sort());
  t.same([...new Set(drawn.map(({ cluster }) => cluster.nodes))].sort(), [2, 3, 4, 5]);
  t.end();
});

void t.test(
  'every style can be saved and read again, but a move needs a node of the cluster',
  (t) => {
    for (const exercise of Object.keys(STYLES)) {
      const value = drawScenario({ seed: 1, exercise });
      t.same(parseScenario(formatScenario(value)), { ok: true, value }, exercise);
    }
    t.match(parseScenario(formatScenario(historyOf('hafive', 'break'))), {
      fault: /moves\/0\/node/,
    });
    t.end();
  },
);

void t.test('a replaced machine waits, and leaves the arbitrator to its successor', (t) => {
  const scenario = historyOf('hatwo', 'break', 'replace', 'switch-old-on', 'reboot');
  const { world, violation } = simulate(scenario);
  t.equal(violation, undefined);
  t.match(world.retired[0]?.disk.resume, { isDismissed: true });
  t.equal(simulate(scenario).world.history.hash(), world.history.hash(), 'the run is repeatable');
  t.end();
});

void t.test('a service on a replaced machine counts as a second owner', (t) => {
  const { violation } = simulate(
    historyOf('hatwo', 'break', 'replace', 'switch-old-on'),
    (world) => {
      world.on('daemon-started', ({ node }) => {
        world.retired.find(({ name }) => name === node)?.services.activate('web', true);
      });
    },
  );
  t.equal(violation?.checker, 'two-owners');
  t.end();
});
