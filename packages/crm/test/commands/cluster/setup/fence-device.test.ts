/** Tests how a joining node's fence device is configured, and how existing devices are affected. */
import { nodeName } from '@holdfast/base';
import { fenceKindNamed } from '@holdfast/bootstrap';
import { changeChild, emptyCib, formatXml, parseXml, readConfiguration } from '@holdfast/cib';
import { changeCibSection, findResourceElement, nvpairValue } from '@holdfast/crm-language';
import { fenceHeadStartMs } from '@holdfast/fencing';
import { configureFencing } from '#src/commands/cluster/setup/fence/device.js';
import t from 'tap';
import { shellFor } from '../../../support/crm.js';
import { fakeDaemon, withNodes } from '../../../support/fake-daemon.js';

void t.test('a node that joins without a device leaves fencing enabled', async (t) => {
  const rows = [
    ['none', true, /name="stonith-enabled" value="false"/],
    ['none', true, /"migration-threshold" value="3".*"failure-retry" value="5m"/s],
    ['none', false, undefined],
  ] as const;
  for (const [word, isFirst, wanted] of rows) {
    const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
    const { place } = await shellFor(daemon);
    const kind = fenceKindNamed(word);
    if (kind === undefined) throw new Error(word);
    const others = isFirst ? [] : ['haone'];
    const setup = { kind, node: 'hatwo', answers: {}, others };
    t.equal(await configureFencing(place.shell, setup), 0);
    if (wanted === undefined) t.notMatch(formatXml(daemon.cib), 'stonith-enabled');
    else t.match(formatXml(daemon.cib), wanted);
  }
});

void t.test('a joining node leaves an existing shared device unchanged', async (t) => {
  const board =
    '<primitive id="fence-haone" class="stonith" type="fence-ipmi"><instance_attributes id="b"><nvpair id="b1" name="ip" value="192.0.2.9"/><nvpair id="b2" name="pcmk_host_list" value="haone"/><nvpair id="b3" name="pcmk_delay_base" value="20s"/></instance_attributes></primitive>';
  const disk =
    '<primitive id="fence-sbd" class="stonith" type="fence-sbd"><instance_attributes id="d"><nvpair id="d1" name="devices" value="/dev/a"/><nvpair id="d2" name="pcmk_delay_base" value="haone:10s"/></instance_attributes></primitive>';
  const resources = parseXml(`<resources>${board}${disk}</resources>`);
  if (!resources.ok) throw new Error(resources.fault.what);
  const cib = withNodes(emptyCib(), 'haone', 'hatwo');
  const daemon = await fakeDaemon(
    t,
    changeCibSection(cib, 'resources', () => resources.value),
  );
  const before = formatXml(daemon.cib);
  const { place } = await shellFor(daemon);
  const kind = fenceKindNamed('sbd');
  if (kind === undefined) throw new Error('sbd');
  const setup = { kind, node: 'hatwo', answers: { 'fence-disk': '/dev/a' }, others: ['haone'] };
  t.equal(await configureFencing(place.shell, setup), 0);
  t.equal(formatXml(daemon.cib), before);
});

type DelayRow = {
  readonly why: string;
  readonly kind: string;
  readonly others: readonly string[];
  /** Existing devices: ID, agent and parameters. */
  readonly devices?: readonly (readonly [string, string, Readonly<Record<string, string>>])[];
  readonly properties?: string;
  readonly delays: Readonly<Record<string, string | undefined>>;
};

const ANSWERS = { 'fence-disk': '/dev/a', 'fence-plug': '2', 'fence-address': '198.51.100.1' };
const HAONE = { pcmk_host_list: 'haone' };

/** Each row configures fencing for `hatwo`, which is the first node if `others` is empty. */
const DELAYS: readonly DelayRow[] = [
  { why: 'the first node', kind: 'pdu', others: [], delays: { 'fence-hatwo': '10s' } },
  { why: 'the same, one disk', kind: 'sbd', others: [], delays: { 'fence-sbd': 'hatwo:10s' } },
  {
    why: 'the first device of a cluster comes with its second node',
    kind: 'sbd',
    others: ['haone'],
    delays: { 'fence-sbd': 'haone:10s' },
  },
  {
    why: 'the same, of its own',
    kind: 'ipmi',
    others: ['haone'],
    delays: { 'fence-hatwo': '20s' },
  },
  {
    why: 'the device of the first node has none',
    kind: 'pdu',
    others: ['haone'],
    devices: [['fence-haone', 'fence-ipmi', HAONE]],
    delays: { 'fence-haone': undefined, 'fence-hatwo': '20s' },
  },
  {
    why: 'the device of the first node has one',
    kind: 'pdu',
    others: ['haone'],
    devices: [['fence-haone', 'fence-pdu', { ...HAONE, pcmk_delay_base: '10s' }]],
    delays: { 'fence-haone': '10s', 'fence-hatwo': undefined },
  },
  {
    why: 'it is too short for the slower device of the second',
    kind: 'ipmi',
    others: ['haone'],
    devices: [['fence-haone', 'fence-pdu', { ...HAONE, pcmk_delay_base: '10s' }]],
    delays: { 'fence-haone': '20s', 'fence-hatwo': undefined },
  },
  {
    why: 'a person who confirms needs none',
    kind: 'sbd',
    others: ['haone'],
    devices: [['fence-by-hand', 'fence-manual', { pcmk_host_check: 'none' }]],
    delays: { 'fence-by-hand': undefined, 'fence-sbd': 'haone:10s' },
  },
  {
    why: 'somebody has made the disk by hand, with one delay for both',
    kind: 'sbd',
    others: ['haone'],
    devices: [['pill', 'fence_sbd', { devices: '/dev/a', pcmk_delay_base: '5s' }]],
    delays: { pill: 'haone:10s' },
  },
  {
    why: 'the cluster delays by priority',
    kind: 'sbd',
    others: ['haone'],
    properties: '<nvpair id="o1" name="priority-fencing-delay" value="15s"/>',
    delays: { 'fence-sbd': undefined },
  },
  {
    why: 'of three, a side without quorum fences nobody',
    kind: 'pdu',
    others: ['haone', 'hathree'],
    delays: { 'fence-hatwo': undefined },
  },
];

void t.test(
  'one node of a pair gets a fencing delay, regardless of which node added the device',
  async (t) => {
    for (const { why, kind: word, others, devices = [], properties = '', delays } of DELAYS) {
      const primitives = devices.map(([id, agent, parameters]) => {
        const pairs = Object.entries(parameters).map(
          ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
        );
        return `<primitive id="${id}" class="stonith" type="${agent}"><instance_attributes id="${id}-i">${pairs.join('')}</instance_attributes></primitive>`;
      });
      const configuration = parseXml(
        `<configuration><crm_config><cluster_property_set id="o">${properties}</cluster_property_set></crm_config><nodes/><resources>${primitives.join('')}</resources><constraints/></configuration>`,
      );
      if (!configuration.ok) throw new Error(configuration.fault.what);
      const cib = changeChild(emptyCib(), 'configuration', () => configuration.value);
      const daemon = await fakeDaemon(t, withNodes(cib, ...others, 'hatwo'));
      const { place, said } = await shellFor(daemon, true);
      const kind = fenceKindNamed(word);
      if (kind === undefined) throw new Error(word);
      const code = await configureFencing(place.shell, {
        kind,
        node: 'hatwo',
        answers: ANSWERS,
        others,
      });
      t.equal(code, 0, `${why}: ${said.err}`);
      const found = Object.keys(delays).map((id) => {
        const device = findResourceElement(daemon.cib, id);
        return [id, device && nvpairValue(device, 'instance_attributes', 'pcmk_delay_base')];
      });
      t.strictSame(Object.fromEntries(found), delays, why);
      if (others.length !== 1 || properties !== '') continue;
      const { configuration: now } = readConfiguration(daemon.cib);
      const [haone, hatwo] = [nodeName('haone'), nodeName('hatwo')];
      const apartMs = Math.abs(fenceHeadStartMs(now, haone, hatwo));
      t.ok(apartMs >= 10_000, `${why}: the delays differ by ${apartMs} ms`);
    }
  },
);

void t.test('the setup waits until the daemon has loaded its agents', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.loadingQueries = 2;
  const { place, said } = await shellFor(daemon);
  const kind = fenceKindNamed('sbd');
  if (kind === undefined) throw new Error('sbd');
  const setup = { kind, node: 'haone', answers: { 'fence-disk': '/dev/a' }, others: [] };
  t.equal(await configureFencing(place.shell, setup), 0, said.err);
  t.match(said.out + said.err, /waiting for stonith:fence-sbd to load/);
});
