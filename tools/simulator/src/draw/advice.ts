/** Draws the style `advice`: one copy of a volume falls behind, and the technician pastes the suggested commands. */
import type { Prng } from '@holdfast/base';
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { between, pick } from '@holdfast/world';
import { FRONT_SERVICE } from '../checks/joining.ts';
import { type ClusterDesign, type Move, nodeNames, type Scenario } from '../scenario/scenario.ts';

const ROUNDS = 2;
const PASTE = ['paste-analyze', 'paste-explain', 'paste-forecast'];
/** Each of these leaves the outdated copy as the only candidate, if it hits the primary. */
const TROUBLE = ['break', 'stop', 'reboot', 'panic', 'evacuate', 'ban-service', 'standby'];

function drawRound(random: Prng, cluster: ClusterDesign): readonly Move[] {
  const kinds = [
    ...(random.chance(1, 3) ? ['ban-service'] : []),
    'unplug-replication',
    pick(random, PASTE),
    pick(random, TROUBLE),
    ...(random.chance(1, 2) ? ['standby', 'standby'] : []),
    'paste-fix',
    ...PASTE.map(() => pick(random, PASTE)),
    'plug-replication',
  ];
  const nodes = nodeNames(cluster);
  const move = (kind: string, node: string = pick(random, nodes)): Move => ({
    kind,
    node,
    pauseMs: between(random, 1000, 30_000),
  });
  return [
    ...kinds.map((kind) => move(kind)),
    ...nodes.map((node) => move('repair', node)),
    move('clear-service'),
    move('finish'),
  ];
}

export function drawAdvice(random: Prng): Omit<Scenario, 'seed' | 'level'> {
  const cluster: ClusterDesign = {
    ...{ nodes: 2, tokenMs: 1000, links: 1, slowestDeviceMs: 600 },
    quorum: { wait_for_all: '1' },
    fencing: pick(random, ['shared-pdu', 'pdu-per-node']),
    delay: { node: 'haone', ms: 5000, style: 'base' },
    properties: { 'resume-policy': pick(random, ['safe', 'never']) },
    resourceDefaults: { 'resource-stickiness': '100', ...RECOMMENDED_FAILURE_POLICY },
    resources: [
      { id: 'data', kind: 'volume', monitorS: 15 },
      { id: FRONT_SERVICE, kind: 'service', monitorS: 30, after: 'data', isColocated: true },
    ],
  };
  const moves = Array.from({ length: ROUNDS }, () => drawRound(random, cluster)).flat();
  return { cluster, moves, steps: [], lengthMs: 0 };
}
