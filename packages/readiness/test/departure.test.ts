/** Tests the cases in which standby, a clean stop and fencing have different costs. */
import { nodeName } from '@holdfast/base';
import t from 'tap';
import { forecastDeparture } from '#src/departure.js';
import type { ReadinessInput } from '#src/model.js';
import { settledCluster } from './support/settled.ts';

const FENCE = 'primitive kill stonith:fence-pdu';
const WEB = [FENCE, 'primitive web ocf:holdfast:dummy', 'location home web 10: a'];

function withProperty(property: string): ReadinessInput {
  const input = settledCluster(['a', 'b'], WEB);
  const { configuration } = settledCluster(['a', 'b'], [...WEB, `property ${property}`]).cib;
  return { ...input, cib: { ...input.cib, configuration } };
}

function costs(input: ReadinessInput, node: string, isQuorate = true) {
  return (['standby', 'stop', 'fence'] as const).map((action) =>
    forecastDeparture(input, {
      nodes: [nodeName(node)],
      action,
      isQuorate: isQuorate || action === 'standby',
    }),
  );
}

void t.test('the lost services depend on how the node departs', (t) => {
  for (const [property, node, isQuorate, expected] of [
    ['shutdown-lock=false', 'a', true, ['', '', '']],
    ['shutdown-lock=true', 'a', true, ['', 'web', '']],
    ['maintenance-mode=true', 'a', true, ['', '', 'web']],
    ['no-quorum-policy=stop', 'a', false, ['', 'web', 'web']],
    ['no-quorum-policy=freeze', 'a', false, ['', '', 'web']],
    ['no-quorum-policy=freeze', 'b', false, ['', '', '']],
    ['no-quorum-policy=suicide', 'b', false, ['', 'web', 'web']],
    ['no-quorum-policy=ignore', 'a', false, ['', '', '']],
  ] as const)
    t.same(
      costs(withProperty(property), node, isQuorate).map(({ lost }) => lost.join()),
      expected,
      `${property}, ${node}`,
    );
  t.match(costs(withProperty('shutdown-lock=true'), 'a')[1]?.causes, [{ text: /shutdown-lock/ }]);
  t.end();
});

void t.test('the last member takes the services along, but costs no other node its quorum', (t) => {
  for (const cost of costs(settledCluster(['a'], WEB), 'a', false))
    t.same(cost, { losesQuorum: false, lost: ['web'], causes: [] });
  t.end();
});

void t.test('an outdated replica cannot take over, and can itself be spared', (t) => {
  const lines = [
    FENCE,
    'node 1: a attributes master-db=1000',
    'primitive db ocf:holdfast:postgres',
    'clone dbs db meta promotable=true',
  ];
  const outdated = settledCluster(['a', 'b'], lines);
  const current = settledCluster(['a', 'b'], [...lines, 'node 2: b attributes master-db=100']);
  for (const cost of costs(outdated, 'a'))
    t.match(cost, { lost: ['db'], causes: [{ code: 'not-promotable' }] });
  for (const cost of [...costs(outdated, 'b'), ...costs(current, 'a')])
    t.same(cost, { losesQuorum: false, lost: [], causes: [] });
  const warnings = [
    { resource: 'db', node: 'b', code: 'not-replicating', message: 'no WAL', sinceMs: 0 },
  ];
  for (const cost of costs({ ...current, warnings }, 'a'))
    t.match(cost, { lost: [], causes: [{ code: 'agent-warning' }] });
  t.end();
});
