/** A guest migrates between two promoted instances of its volume, and no planned operation restarts it. */
import { epochMs } from '@holdfast/base';
import type { GraphAction } from '@holdfast/transition';
import t from 'tap';
import {
  decide,
  meta,
  monitor,
  nameOf,
  type NodeShape,
  NOW_SECONDS,
  primitive,
  RUNS,
  type Shape,
  STOPPED,
} from './support/cluster.js';

const own = (id: string, type: string, body = '') =>
  `<primitive id="${id}" class="ocf" provider="holdfast" type="${type}">${body}</primitive>`;
const tie = (
  id: string,
) => `<rsc_colocation id="${id}-with" rsc="${id}" with-rsc="disks" with-rsc-role="Promoted" score="INFINITY"/>
  <rsc_order id="${id}-after" first="disks" first-action="promote" then="${id}" then-action="start"/>`;
const moveTo = (node: string) =>
  `<rsc_location id="cli-prefer-vm" rsc="vm" node="${node}" score="INFINITY"/>`;
const outdated = (node: string) =>
  `<rsc_location id="drbd-fence" rsc="disks" role="Promoted" node="${node}" score="-INFINITY"/>`;
const PROMOTED = ['promote 0'];
const STANDBY = { standby: 'on' };
const SHUTDOWN = { shutdown: '1' };

function node({
  disk = RUNS,
  vm = RUNS,
  other = STOPPED,
  state = {},
  is = 'online' as NodeShape['is'],
}) {
  const transient = Object.entries({ 'master-disk': '10000', 'handover-disk': 'true', ...state });
  const has = { 'disk volume holdfast': disk, 'vm vm holdfast': vm, other };
  return { is, has, transient: Object.fromEntries(transient.filter(([, value]) => value)) };
}

function pair({ a = {}, b = {}, constraints = '', operations = '' }): Shape {
  return {
    defaults: { 'resource-stickiness': '100' },
    resources: `<clone id="disks">${meta('disks', { promotable: 'true', notify: 'true' })}${own('disk', 'volume')}</clone>
      ${own('vm', 'vm', meta('vm', { 'allow-migrate': 'true' }) + operations)}${primitive('other')}`,
    constraints: tie('vm') + constraints,
    nodes: {
      a: node({ disk: PROMOTED, vm: RUNS, ...a }),
      b: node({ disk: RUNS, vm: STOPPED, other: RUNS, ...b }),
    },
  };
}

/** Separates actions with `>` if one waits for the other, and with a comma if not. */
function plan(situation: object, laterSeconds = 0): string {
  const { actions } = decide(pair(situation), epochMs(1000 * (NOW_SECONDS + laterSeconds))).graph;
  const earlier = (action: GraphAction) => {
    const ids = new Set(action.after);
    for (const id of ids)
      for (const next of actions.find((each) => each.id === id)?.after ?? []) ids.add(next);
    return ids;
  };
  const shown = actions
    .filter((each) => each.kind !== 'pseudo' && !nameOf(each).startsWith('notify'))
    .sort((one, other) => earlier(one).size - earlier(other).size);
  return shown
    .map((each, index) => {
      const previous = shown[index - 1];
      const separator = previous && (earlier(each).has(previous.id) ? ' > ' : ', ');
      return (separator ?? '') + nameOf(each).replace(/(:\d)? on /, '@');
    })
    .join('');
}

const END = 'stop vm@a > demote disk@a';
const MIGRATION = `migrate_to vm@a > migrate_from vm@b > ${END}`;
const LIVE = `promote disk@b > ${MIGRATION}`;
const COLD = `${END} > promote disk@b > start vm@b`;
const MOVE = moveTo('b');
const SENT = ['start 0', 'migrate_to:a:b 0'];
const CANCELED = ['start 0', 'migrate_to:a:b 75'];
const CLEANED = ['probe 7', 'probe 7', 'stop 0'];
const RETURNED = ['start 0', 'migrate_to:b:a 0', 'stop 0'];

for (const [name, situation, expected, later] of [
  ['a move', { constraints: MOVE }, LIVE],
  ['a standby', { a: { state: STANDBY } }, `${LIVE} > stop disk@a`],
  ['a shutdown', { a: { state: SHUTDOWN } }, `${LIVE} > stop disk@a > let a go`],
  [
    'a target that has not opted in',
    { constraints: MOVE, b: { state: { 'handover-disk': '' } } },
    COLD,
  ],
  ['a source without a good disk', { a: { state: { 'master-disk': '' } } }, COLD],
  ['a target without a good disk', { constraints: MOVE, b: { state: { 'master-disk': '' } } }, ''],
  ['a failed guest', { constraints: MOVE, a: { vm: ['start 1'] } }, COLD],
  ['a lost source', { a: { is: 'lost' } }, 'fence a > promote disk@b > start vm@b'],
  ['an abort after the promotion', { constraints: MOVE, b: { disk: PROMOTED } }, MIGRATION],
  ['a move that is withdrawn after the promotion', { b: { disk: PROMOTED } }, 'demote disk@b'],
  [
    'an abort after migrate_to',
    { constraints: MOVE, a: { vm: SENT }, b: { disk: PROMOTED } },
    `migrate_from vm@b > ${END}`,
  ],
  [
    'a move that is reversed during the migration',
    { constraints: moveTo('a'), a: { vm: SENT }, b: { disk: PROMOTED } },
    `migrate_from vm@b > ${END}`,
  ],
  [
    'a move that is reversed after the migration',
    {
      constraints: moveTo('a'),
      a: { vm: SENT },
      b: { disk: PROMOTED, vm: ['migrate_from:a:b 0'] },
    },
    END,
  ],
  [
    'a canceled move',
    { constraints: MOVE, a: { vm: CANCELED }, b: { disk: PROMOTED } },
    'stop vm@b > demote disk@b',
  ],
  [
    'the monitor resumes after a canceled move',
    {
      constraints: MOVE,
      operations: monitor('vm'),
      a: { vm: ['start 0', 'monitor/10000 0', 'migrate_to:a:b 75'] },
      b: { vm: CLEANED },
    },
    /^monitor vm@a/,
  ],
  [
    'a cleanup of the target during the migration',
    { constraints: MOVE, a: { vm: SENT }, b: { disk: [] } },
    /^probe disk@b > /,
  ],
  [
    'a refused promotion in a standby',
    { a: { state: STANDBY }, b: { disk: ['start 0', 'promote 1'] } },
    'demote disk@b > stop disk@b > start disk@b',
  ],
  [
    'a source that loses its disk after migrate_to',
    { a: { vm: SENT, state: { 'master-disk': '' } }, b: { disk: PROMOTED } },
    `migrate_from vm@b > ${END}`,
  ],
  [
    'a canceled standby moves the rest',
    { a: { vm: CANCELED, state: STANDBY, other: RUNS }, b: { vm: CLEANED, other: STOPPED } },
    'stop other@a > start other@b',
  ],
  [
    'a canceled move is retried',
    { constraints: MOVE, a: { vm: CANCELED }, b: { vm: CLEANED } },
    LIVE,
    600,
  ],
  [
    'a canceled standby waits for its target',
    { constraints: outdated('b'), a: { vm: CANCELED, state: STANDBY }, b: { vm: CLEANED } },
    '',
    600,
  ],
  [
    'a shutdown cannot wait',
    { a: { vm: CANCELED, state: SHUTDOWN }, b: { vm: CLEANED } },
    /^stop vm@a > demote disk@a > stop disk@a.*promote disk@b > start vm@b$/,
  ],
  [
    'the guest leaves an outdated copy',
    { constraints: outdated('a'), a: { vm: CANCELED }, b: { disk: PROMOTED, vm: CLEANED } },
    /^stop vm@a.*start vm@b/,
  ],
  [
    'a cleanup of a guest that has arrived by migration',
    { a: { vm: ['probe 0'] }, b: { vm: RETURNED } },
    '',
  ],
  [
    'a source that is lost during its stop',
    {
      constraints: MOVE,
      a: { is: 'lost', vm: [...SENT, 'stop pending'] },
      b: { disk: PROMOTED, vm: ['migrate_from:a:b 0'] },
    },
    'fence a',
  ],
  [
    'a retry after that cleanup',
    { constraints: MOVE, a: { vm: ['probe 0'] }, b: { vm: RETURNED } },
    LIVE,
  ],
  [
    'a filesystem on the volume',
    { constraints: MOVE + tie('other'), a: { other: RUNS }, b: { other: STOPPED } },
    /^stop vm@a, stop other@a > demote disk@a > promote disk@b/,
  ],
] as const) {
  const actual = plan(situation, later);
  if (typeof expected === 'string') t.equal(actual, expected, name);
  else t.match(actual, expected, name);
}

const notified = decide(pair({ a: { state: STANDBY } })).graph.actions.filter(
  (each) =>
    each.kind === 'resource' &&
    each.parameters['CRM_meta_notify_type'] === 'pre' &&
    each.parameters['CRM_meta_notify_operation'] === 'promote',
);
t.equal(notified.length, 2, 'a source that will stop is notified before the promotion');
