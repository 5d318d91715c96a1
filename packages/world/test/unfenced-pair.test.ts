/** Tests a pair with `hot-standby-only`, whose resource `web` is the address of a hot standby. */
import t from 'tap';
import { type Pair, simulatedPair } from './support/pair.js';

const HOT_STANDBY = `<primitive id="web" class="ocf" provider="holdfast" type="address"/>
  <clone id="proxy-clone"><primitive id="proxy" class="ocf" provider="holdfast" type="service"/>
  <meta_attributes id="c"><nvpair id="c-h" name="hot-standby" value="true"/></meta_attributes></clone>`;

function unfencedPair(): Pair {
  return simulatedPair({
    ...{ level: 'memberships', waitsForAll: false, isOwnershipChecked: false, web: HOT_STANDBY },
    properties: { 'stonith-enabled': 'false', 'hot-standby-only': 'true' },
    constraints: '<rsc_colocation id="with" score="INFINITY" rsc="web" with-rsc="proxy-clone"/>',
  });
}

const holdersOf = ({ haone, hatwo }: Pair): readonly string[] =>
  [haone, hatwo]
    .filter(({ services }) => services.running().includes('web'))
    .map(({ name }) => name);

void t.test('after a split, one node keeps the address without a restart', (t) => {
  const pair = unfencedPair();
  const { world } = pair;
  world.network.partition([['haone'], ['hatwo']], 25_000);
  world.run(20_000);
  t.same(holdersOf(pair), ['haone', 'hatwo']);
  const started: string[] = [];
  world.on('service-started', ({ resource }) => started.push(resource));
  world.run(20_000);
  t.equal(holdersOf(pair).length, 1);
  t.same(started, []);
  t.end();
});

void t.test('a node that boots alone takes the address', (t) => {
  const pair = unfencedPair();
  const { world } = pair;
  for (const node of ['haone', 'hatwo']) world.hardware.fail(node);
  world.run(10_000);
  world.hardware.repair('hatwo');
  world.run(90_000);
  t.same(holdersOf(pair), ['hatwo']);
  t.end();
});
