/** Tests the predicted fence race outcome of each network split, given the configured delays. */
import t from 'tap';
import type { RaceCut } from '@holdfast/fencing';
import { readNodeFenceRace } from '@holdfast/node';
import { boot, cluster, type Cluster, configure, form } from './support/cluster.ts';
import { nodeName } from '@holdfast/base';
import { raceDelayMs } from '@holdfast/controller';
import { on, primitive, recoveryPair } from './support/recovery.ts';

const DETECT_MS = 2200;

type Row = {
  readonly id: string;
  readonly list: string;
  readonly base?: string;
  readonly most?: string;
  readonly timeout?: string;
};

function device({ id, list, base, most, timeout }: Row): string {
  const pairs = Object.entries({
    pcmk_host_list: list,
    pcmk_delay_base: base,
    pcmk_delay_max: most,
    pcmk_off_timeout: timeout,
  }).flatMap(([name, value]) =>
    value === undefined ? [] : [`<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`],
  );
  return `<primitive id="${id}" class="stonith" type="fence-pdu"><instance_attributes id="${id}-i">${pairs.join('')}</instance_attributes></primitive>`;
}

function clusterOf(names: readonly string[], devices: readonly Row[], isEnabled = true): Cluster {
  const c = cluster(names, names.length === 2);
  const [first] = c.hosts;
  if (first === undefined) throw new Error('no host');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const nodes = names.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join('');
  configure(
    c,
    first,
    `<crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o1" name="stonith-enabled" value="${isEnabled}"/><nvpair id="o2" name="stonith-timeout" value="20s"/></cluster_property_set></crm_config><nodes>${nodes}</nodes><resources>${devices.map(device).join('')}</resources><constraints/>`,
  );
  return c;
}

function cuts(
  names: readonly string[],
  devices: readonly Row[],
  isEnabled = true,
): readonly RaceCut[] {
  const [first] = clusterOf(names, devices, isEnabled).hosts;
  if (first === undefined) throw new Error('no host');
  return readNodeFenceRace(first.machine, DETECT_MS, 0).cuts;
}

const PAIR = ['a', 'b'];
const FENCE_B: Row = { id: 'fence-b', list: 'b' };

void t.test(
  'in a two-node cluster, the delays decide which node survives and by what margin',
  (t) => {
    const rows: readonly {
      readonly why: string;
      readonly a: Omit<Row, 'id' | 'list'>;
      readonly waitS: number;
      readonly says: RegExp;
    }[] = [
      { why: 'no delay', a: {}, waitS: 15, says: /^a survives if fence-b acts within 9s/ },
      { why: 'a delay below the skew', a: { base: '2s' }, waitS: 15, says: /within 9s/ },
      {
        why: 'a delay that ends before the supply of the loser has drained',
        a: { base: '6s' },
        waitS: 10,
        says: /within 4s; to cover its full timeout, increase the delay by 16s$/,
      },
      {
        why: 'enough time for a usable timeout',
        a: { base: '18s' },
        waitS: 18,
        says: /^a survives if fence-b acts within 12s.*pcmk_off_timeout \(now 20s\)/,
      },
      {
        why: 'longer than the timeout',
        a: { base: '30s' },
        waitS: 30,
        says: /even if .* takes the full timeout of 20s/,
      },
      {
        why: 'chance alone decides nothing for sure',
        a: { most: '15s' },
        waitS: 15,
        says: /^a survives/,
      },
    ];
    for (const { why, a, waitS, says } of rows) {
      const [cut] = cuts(PAIR, [{ id: 'fence-a', list: 'a', ...a }, FENCE_B]);
      t.same(cut?.survivors, ['a'], why);
      t.match(cut?.verdict, says, why);
      t.equal(cut?.isSafe, true, why);
      t.same(
        cut?.shots.map(({ by, target, leastMs }) => `${by} > ${target} ${leastMs}`),
        ['a > b 2200', `b > a ${2200 + 1000 * waitS}`],
        why,
      );
    }
    t.end();
  },
);

void t.test('with one shared device, the node with the delay survives', (t) => {
  const [cut] = cuts(PAIR, [{ id: 'pdu', list: 'a b', base: 'a:0;b:10s' }]);
  t.same(cut?.survivors, ['b']);
  t.end();
});

void t.test('a node that no device can fence is reported as unsafe', (t) => {
  const [cut] = cuts(PAIR, [FENCE_B]);
  t.match(cut?.verdict, /no device can fence a/);
  t.notOk(cut?.isSafe);
  t.end();
});

void t.test('with three nodes, the majority fences regardless of the delays', (t) => {
  const all = cuts(['a', 'b', 'c'], [{ id: 'pdu', list: 'a b c' }]);
  t.same(
    all.map(({ sides }) => sides.map((side) => side.join('')).join('|')),
    ['a|bc', 'ab|c', 'ac|b'],
  );
  t.ok(all.every(({ isSafe }) => isSafe));
  t.match(all[0]?.verdict, /b and c have quorum and survive/);
  t.same(
    all[1]?.shots.map(({ target }) => target),
    ['c'],
  );
  const bare = cuts(['a', 'b', 'c'], [{ id: 'pdu', list: 'a b' }]);
  t.match(
    bare[1]?.verdict,
    /no fence device for c, whose resources will therefore not be recovered/,
  );
  t.end();
});

void t.test('neither half of four nodes has quorum', (t) => {
  const all = cuts(['a', 'b', 'c', 'd'], [{ id: 'pdu', list: 'a b c d' }]);
  t.equal(all.length, 7);
  const half = all.find(({ sides }) => sides[0]?.join('') === 'ab');
  t.match(half?.verdict, /neither side has quorum/);
  t.same(half?.shots, []);
  t.end();
});

void t.test('with fencing disabled, no node is fenced, whatever devices are configured', (t) => {
  for (const devices of [[], [{ id: 'fence-a', list: 'a', base: '15s' }, FENCE_B]]) {
    const [cut] = cuts(PAIR, devices, false);
    t.same([cut?.shots, cut?.survivors, cut?.isSafe], [[], PAIR, false]);
    t.match(cut?.verdict, /^fencing is disabled.*MAY RUN TWICE/);
  }
  t.end();
});

void t.test('of four nodes with three priorities, only the highest is protected', (t) => {
  const priorities = Object.entries({ a: 30, b: 10, c: 20, d: 10 });
  const { a } = recoveryPair(
    {
      resources: priorities
        .map(([node, priority]) => primitive(`r-${node}`, { priority }))
        .join(''),
      constraints: priorities.map(([node]) => on(node, `r-${node}`)).join(''),
      options: { 'priority-fencing-delay': '15s' },
    },
    ['c', 'd'],
  );
  for (const [side, target, expected] of [
    ['cd', 'a', 15_000],
    ['cd', 'b', 0],
    ['ab', 'c', 0],
    ['bcd', 'a', 0],
  ] as const) {
    const delayMs = raceDelayMs(a.machine.controller, nodeName(target), 0, (name) =>
      side.includes(name),
    );
    t.equal(delayMs, expected, `${side} fences ${target}`);
  }
  t.end();
});
