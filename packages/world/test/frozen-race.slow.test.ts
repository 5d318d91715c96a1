/** Tests that a node of a pair that thaws during a split does not send "off" together with its peer. */
import { DEVICE_BEHAVIORS } from '@holdfast/world';
import t from 'tap';
import { simulatedPair } from './support/pair.js';

type Name = 'haone' | 'hatwo';
type Hang = {
  node: Name;
  kind: 'freeze' | 'pause';
  seconds: number;
  standby?: Name;
  isQueried?: boolean;
};

/** haone has a head start of 15 s, and the relays take 4 s. Returns the nodes that lose power. */
function victimsOf({ node, kind, seconds, standby, isQueried = true }: Hang): string {
  const pdu = { pcmk_delay_base: 'haone:15s', pcmk_query_power: String(isQueried) };
  const pair = simulatedPair({ level: 'memberships', pdu });
  const { world } = pair;
  world.devices.setBehavior('pdu', { ...DEVICE_BEHAVIORS.good, workMs: [4000, 4000] });
  if (standby !== undefined) {
    const attribute = {
      node: pair[standby].name,
      name: 'standby',
      value: 'on',
      lifetime: 'reboot',
    } as const;
    pair[standby].request('standby', { kind: 'set-attribute', ...attribute, user: 'root' });
  }
  world.run(30_000);
  const victims = new Set<string>();
  world.on('powered-off', (event) => victims.add(event.node));
  world.network.partition([['haone'], ['hatwo']]);
  pair[node][kind](seconds * 1000);
  world.run(100_000);
  return [...victims].join();
}

const CASES = [
  ['the protected node', { node: 'haone' }, [6, 12, 15, 18], 'haone'],
  ['a node that queries no device', { node: 'haone', isQueried: false }, [12, 15], 'haone'],
  ['a node whose peer yields', { node: 'haone', standby: 'hatwo' }, [12, 15, 48, 51], 'haone'],
  ['the other node, while its peer yields', { node: 'hatwo', standby: 'haone' }, [18, 21], 'hatwo'],
] as const;

for (const [name, hang, lengths, victim] of CASES)
  for (const kind of ['freeze', 'pause'] as const)
    void t.test(`${name} thaws after a ${kind}, and is the only one to be switched off`, (t) => {
      for (const seconds of lengths)
        t.equal(victimsOf({ ...hang, kind, seconds }), victim, `after ${seconds} s`);
      t.end();
    });

void t.test('a node that was frozen still fences a peer that hangs', (t) => {
  const pair = simulatedPair({ level: 'memberships', pdu: { pcmk_delay_base: 'haone:15s' } });
  const { world, haone, hatwo } = pair;
  const startMs = world.now();
  let offS = 0;
  world.on('powered-off', () => (offS ||= (world.now() - startMs) / 1000));
  hatwo.freeze(600_000);
  haone.freeze(5000);
  world.run(60_000);
  t.ok(haone.isPowered());
  t.ok(offS > 40 && offS < 50, `hatwo is off after ${offS} s`);
  t.end();
});

void t.test('an earlier freeze does not delay fencing, even if no device is queried', (t) => {
  const pdu = { pcmk_delay_base: 'haone:15s', pcmk_query_power: 'false' };
  const { world, haone, hatwo } = simulatedPair({ level: 'memberships', pdu });
  haone.freeze(5000);
  world.run(25_000);
  let isOff = false;
  world.on('powered-off', () => (isOff = true));
  hatwo.freeze(600_000);
  world.run(10_000);
  t.ok(isOff);
  t.end();
});
