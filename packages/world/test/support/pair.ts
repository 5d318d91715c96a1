/** A simulated two-node cluster with one service, `web`, which prefers the first node. */
import { assert, milliseconds, nodeName } from '@holdfast/base';
import { encodeCibFile, parseXml } from '@holdfast/cib';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import { nodeMachineSettings, quorumConfig, ringConfig } from '@holdfast/node-settings';
import {
  createWorld,
  type Host,
  type HostSpec,
  type Level,
  watchOwnership,
  withRelease,
  type World,
} from '@holdfast/world';

export type PairOptions = {
  /** With `watchdog`, the pair also has an arbitrator. */
  readonly fencing?: 'pdu' | 'watchdog' | 'sbd';
  readonly hasArbitrator?: boolean;
  readonly waitsForAll?: boolean;
  /** Further nodes on the same PDU, and the quorum options that replace `two_node`. */
  readonly larger?: { readonly names: readonly string[]; readonly quorum: string };
  readonly heuristics?: 'on' | 'sync';
  readonly level?: Level;
  /** The XML that defines `web`. */
  readonly web?: string;
  readonly constraints?: string;
  /** The agent and the parameters of the PDU, other than its host map. By default, a delay protects hatwo. */
  readonly pdu?: Readonly<Record<string, string>>;
  readonly isOwnershipChecked?: boolean;
  /** The nodes that present themselves as the previous release. */
  readonly previousRelease?: readonly string[];
  readonly meterLagMs?: number;
  readonly holdUpMs?: number;
  readonly scheduleMs?: readonly [number, number];
  readonly properties?: Readonly<Record<string, string>>;
};

export type Pair = {
  readonly world: World;
  readonly haone: Host;
  readonly hatwo: Host;
  /** Runs the simulation until `isSo` returns true. Throws after one minute of virtual time. */
  readonly runUntil: (what: string, isSo: () => boolean) => void;
};

const namesOf = ({ larger }: Pick<PairOptions, 'larger'>) => [
  'haone',
  'hatwo',
  ...(larger?.names ?? []),
];
const SBD = `<primitive id="fence" class="stonith" type="fence-sbd"><instance_attributes id="f">
  <nvpair id="f-devices" name="devices" value="/dev/shared"/>
  <nvpair id="f-delay" name="pcmk_delay_base" value="haone:5s"/></instance_attributes></primitive>`;
const SBD_FILE = {
  disks: [{ path: '/dev/shared', element: 'disk' }],
  msgwaitMs: milliseconds(10_000),
};
const PDU_LOCATION = '<rsc_location id="l-fence" rsc="fence" node="hatwo" score="1000"/>';
const WEB = `<primitive id="web" class="ocf" provider="holdfast" type="service">
  <operations><op id="m" name="monitor" interval="10s"/></operations></primitive>`;

function nvpairs(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `<nvpair id="p-${name}" name="${name}" value="${value}"/>`)
    .join('');
}

function pduXml(
  names: readonly string[],
  { agent = 'fence-pdu', ...given }: PairOptions['pdu'] = {},
): string {
  const map = names.map((name, index) => `${name}:${index + 1}`).join(';');
  const parameters = { pcmk_host_map: map, pcmk_delay_base: 'hatwo:5s', ...given };
  return `<primitive id="fence" class="stonith" type="${agent}"><instance_attributes id="f">${nvpairs(parameters)}</instance_attributes></primitive>`;
}

function cibFile(options: PairOptions): string {
  const { fencing = 'pdu', web = WEB, pdu, properties = {}, constraints = '' } = options;
  const wait = fencing === 'watchdog' ? '-1' : '0';
  const cib =
    parseXml(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="w" name="stonith-watchdog-timeout" value="${wait}"/>${nvpairs(properties)}</cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources>${{ pdu: pduXml(namesOf(options), pdu), sbd: SBD, watchdog: '' }[fencing]}${web}</resources>
    <constraints><rsc_location id="l-web" rsc="web" node="haone" score="10"/>${fencing === 'pdu' ? PDU_LOCATION : ''}${constraints}</constraints>
    <rsc_defaults><meta_attributes id="d"><nvpair id="d-s" name="resource-stickiness" value="100"/></meta_attributes></rsc_defaults>
  </configuration><status/></cib>`);
  assert(cib.ok, 'the configuration is XML');
  return encodeCibFile({ root: cib.value, term: 0 });
}

function corosyncConf({
  fencing,
  hasArbitrator = fencing === 'watchdog',
  heuristics,
  waitsForAll,
  ...rest
}: PairOptions): string {
  const checks =
    heuristics === undefined
      ? ''
      : `heuristics {|mode: ${heuristics}|interval: 3000|timeout: 1250|exec_x: /bin/true|}|`;
  const device = `device {|model: net|timeout: 2500|sync_timeout: 10000|net {|host: 10.0.0.9|algorithm: ffsplit|tls: off|}|${checks}}`;
  const nodes = namesOf(rest).map(
    (name, index) => `node {|name: ${name}|nodeid: ${index + 1}|ring0_addr: 10.0.0.${index + 1}|}|`,
  );
  const quorum = `quorum {|provider: corosync_votequorum|${waitsForAll === undefined ? '' : `wait_for_all: ${Number(waitsForAll)}|`}${hasArbitrator ? device : (rest.larger?.quorum ?? 'two_node: 1')}|}|`;
  return `totem {|version: 2|cluster_name: pair|token: 1000|}|nodelist {|${nodes.join('')}}|${quorum}`.replaceAll(
    '|',
    '\n',
  );
}

function hostSpecs(options: PairOptions): readonly HostSpec[] {
  const conf = parseCorosyncConf(corosyncConf(options), 'corosync.conf');
  assert(conf.ok, 'corosync.conf is valid');
  return conf.value.nodes.map((self, index) => {
    const quorum = quorumConfig(conf.value, self);
    assert(quorum.ok, 'the quorum options are valid');
    return {
      ...{
        id: self.id,
        name: nodeName(namesOf(options)[index] ?? ''),
        cibFile: cibFile(options),
      },
      settings: withRelease(
        {
          ring: ringConfig(conf.value, self),
          node: nodeMachineSettings(conf.value, self, quorum.value),
        },
        options.previousRelease?.includes(self.name) === true ? 'previous' : 'current',
      ),
      watchdogMs: (options.fencing ?? 'pdu') === 'pdu' ? undefined : milliseconds(5000),
      sbd: options.fencing === 'sbd' ? SBD_FILE : undefined,
    };
  });
}

/** Returns a pair in which `web` is running on haone. A node that is reset needs a minute to boot. */
export function simulatedPair(options: PairOptions = {}): Pair {
  const outlets = namesOf(options).map((_, index) => `outlet-${index + 1}`);
  const world = createWorld({
    seed: 1,
    level: options.level ?? 'packets',
    hosts: hostSpecs(options),
    timing: {
      bootMs: [60_000, 60_000],
      startMs: [[10, 800]],
      stopMs: [[10, 500]],
      scheduleMs: [options.scheduleMs ?? [2, 40]],
    },
    wiring: {
      elements: [
        { name: 'disk', kind: 'disk', poweredBy: [] },
        { name: 'pdu', kind: 'pdu', poweredBy: [] },
        ...outlets.map((name) => ({ name, kind: 'outlet', poweredBy: ['pdu'] }) as const),
        ...namesOf(options).map(
          (name, index) =>
            ({
              name,
              kind: 'node',
              poweredBy: [`outlet-${index + 1}`],
              holdUpMs: options.holdUpMs,
            }) as const,
        ),
      ],
      routes: [],
      plugs: outlets.map((switches, index) => ({
        device: 'fence',
        plug: String(index + 1),
        controller: 'pdu',
        switches,
        meterLagMs: options.meterLagMs,
      })),
    },
  });
  if (options.isOwnershipChecked !== false) watchOwnership(world, new Map());
  const runUntil = (what: string, isSo: () => boolean): void => {
    const until = world.now() + 60_000;
    while (!isSo()) assert(world.queue.next(until), `timed out waiting until ${what}`);
  };
  const pair = { world, haone: world.host('haone'), hatwo: world.host('hatwo'), runUntil };
  runUntil('web runs on haone', () => pair.haone.services.running().includes('web'));
  world.run(3000);
  return pair;
}
