/** Tests that one node of a pair survives a split, whatever delays the user has written. */
import { assert } from '@holdfast/base';
import { isAddedDelayWithheld } from '@holdfast/controller';
import { readNodeFenceRace, readNodeFencing } from '@holdfast/node';
import { DEVICE_BEHAVIORS } from '@holdfast/world';
import t from 'tap';
import { type Pair, type PairOptions, simulatedPair } from './support/pair.js';

const PRIORITY_WEB = `<primitive id="web" class="ocf" provider="holdfast" type="service">
  <meta_attributes id="w-m"><nvpair id="w-p" name="priority" value="1"/></meta_attributes></primitive>`;

const NONE = { pdu: { pcmk_delay_base: '0' } };
const DESIGNS: Readonly<Record<string, readonly [PairOptions, survivor: string]>> = {
  'no delay': [NONE, 'haone'],
  'equal delays': [{ pdu: { pcmk_delay_base: '10s' } }, 'haone'],
  "the agent's delay for both": [{ pdu: { pcmk_delay_base: '0', delay: '5' } }, 'haone'],
  'a random delay': [{ pdu: { pcmk_delay_base: '0', pcmk_delay_max: '1s' } }, 'haone'],
  'a delay within the skew': [{ pdu: { pcmk_delay_base: 'hatwo:100ms' } }, 'hatwo'],
  'canceling delays': [
    {
      pdu: { pcmk_delay_base: 'hatwo:15s' },
      properties: { 'priority-fencing-delay': '15s' },
      web: PRIORITY_WEB,
    },
    'haone',
  ],
  'an arbitrator that is ignored': [
    { ...NONE, hasArbitrator: true, properties: { 'no-quorum-policy': 'ignore' } },
    'haone',
  ],
};

function pairWith(options: PairOptions, workMs = 2000): Pair {
  const pair = simulatedPair({ level: 'memberships', holdUpMs: 1000, ...options });
  pair.world.devices.setBehavior('pdu', { ...DEVICE_BEHAVIORS.good, workMs: [workMs, workMs] });
  return pair;
}

/** Returns the nodes that lose power in a split, and the second at which each does. */
function split({ world }: Pair): Readonly<Record<string, number>> {
  const startMs = world.now();
  const off: Record<string, number> = {};
  world.on('powered-off', ({ node }) => (off[node] = Math.round((world.now() - startMs) / 1000)));
  world.network.partition([['haone'], ['hatwo']]);
  world.run(55_000);
  return off;
}

function nodeOf({ hatwo: { daemon } }: Pair) {
  assert(daemon !== undefined, 'the daemon is running');
  return daemon.node;
}

const additionsOf = (pair: Pair) =>
  readNodeFencing(nodeOf(pair)).targets.flatMap(({ additions }) => additions);

for (const [name, [options, survivor]] of Object.entries(DESIGNS))
  void t.test(`${name}: one node survives, as the forecast says`, (t) => {
    const pair = pairWith(options);
    t.same(readNodeFenceRace(nodeOf(pair), 2200, 0).cuts[0]?.survivors, [survivor]);
    t.match(additionsOf(pair), [/would let both nodes switch each other off/]);
    t.same(Object.keys(split(pair)), [survivor === 'haone' ? 'hatwo' : 'haone']);
    t.end();
  });

void t.test('beside a node of 0.6.0, the race is that of two such nodes', (t) => {
  for (const [name, [options]] of Object.entries(DESIGNS)) {
    const before = split(pairWith({ ...options, previousRelease: ['haone', 'hatwo'] }));
    if (name === 'no delay') t.equal(Object.keys(before).length, 2, 'both were switched off');
    for (const older of ['haone', 'hatwo']) {
      const mixed = split(pairWith({ ...options, previousRelease: [older] }));
      t.same(Object.keys(mixed).sort(), Object.keys(before).sort(), `${name}, ${older}`);
      for (const [node, second] of Object.entries(mixed))
        t.ok(Math.abs(second - (before[node] ?? NaN)) <= 1, `${node} is off at the same time`);
    }
  }
  t.end();
});

void t.test('the delay of crm cluster init, and a vote that decides, are left alone', (t) => {
  t.same(additionsOf(pairWith({ pdu: { pcmk_delay_base: 'haone:10s' } })), []);
  t.same(additionsOf(pairWith({ ...NONE, hasArbitrator: true })), []);
  t.end();
});

void t.test('a drill that shows a slow device lengthens the delay', (t) => {
  const pair = pairWith({ pdu: { pcmk_delay_base: 'haone:10s' } }, 12_000);
  pair.haone.request('drill', {
    kind: 'fence',
    action: 'reboot',
    node: pair.hatwo.name,
    device: 'fence',
  });
  pair.world.run(200_000);
  t.match(additionsOf(pair), [/^hatwo waits \d+s longer than configured before it fences haone/]);
  t.equal(readNodeFenceRace(nodeOf(pair), 2200, 0).delay?.risk, null);
  t.same(Object.keys(split(pair)), ['hatwo']);
  t.end();
});

void t.test('the node that the added delay protects is still fenced when it hangs', (t) => {
  const { world, haone, hatwo, runUntil } = pairWith(NONE);
  const startMs = world.now();
  haone.freeze(600_000);
  runUntil('web runs on hatwo', () => hatwo.services.running().includes('web'));
  t.ok(world.now() - startMs < 35_000, `${world.now() - startMs} ms`);
  t.end();
});

void t.test('a pair knows while a node of 0.6.0 prevents the delay that it needs', (t) => {
  const isWithheld = (options: PairOptions) =>
    isAddedDelayWithheld(nodeOf(pairWith(options)).controller);
  t.ok(isWithheld({ ...NONE, previousRelease: ['haone'] }));
  t.notOk(isWithheld(NONE));
  t.notOk(isWithheld({ pdu: { pcmk_delay_base: 'haone:15s' }, previousRelease: ['haone'] }));
  t.end();
});
