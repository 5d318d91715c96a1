/** Combines corosync.conf, the CIB, the watchdog settings and the wiring file into the design that is analyzed. */
import { type Cabling, fail, milliseconds, type NodeName, ok, type Result } from '@holdfast/base';
import {
  clusterOption,
  type Configuration,
  encodeCibFile,
  everyResource,
  mergeNvSets,
  parseBoolean,
  readCibElement,
  readConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import { confArbitratorDevice, type CorosyncConf } from '@holdfast/corosync-conf';
import {
  everyFenceDevice,
  type FencingConfig,
  isSbdFenceDevice,
  isWatchdogFenceDevice,
  readFencingConfig,
  sbdDevicePaths,
  watchdogFencingTimeConflicts,
} from '@holdfast/fencing';
import {
  linksSettings,
  nodeMachineSettings,
  quorumConfig,
  ringConfig,
} from '@holdfast/node-settings';
import { impossibleTimes, type WatchdogSettings } from '@holdfast/watchdog';
import type { HostSpec, Wiring } from '@holdfast/world';
import { checkLayout } from '../layout/check.ts';
import { type CompleteLayout, completeLayout, type SelfFencing } from '../layout/derive.ts';
import { readTraffic, type Traffic } from '../layout/derive-traffic.ts';
import { wiringOf } from '../layout/graph.ts';
import { EMPTY_LAYOUT, findPart, partsOf, type WiringError } from '../layout/model.ts';
import { parseWiring } from '../layout/parse.ts';
import { prepareCib, type Statements } from './prepare-cib.ts';
import { withCurrentPlacement } from './runtime-state.ts';
import { type DesignPrimitive, servicesOf } from './services.ts';

export type DesignInput = {
  readonly conf: CorosyncConf;
  readonly cib: XmlElement;
  /** The interfaces of a node of the running pair. */
  readonly cabling?: Cabling | undefined;
  readonly wiring?: { readonly file: string; readonly text: string } | undefined;
  /** The SBD settings that all nodes share. `settings` is undefined if the file is known not to exist. */
  readonly sbd?:
    | { readonly file: string; readonly settings: WatchdogSettings | undefined }
    | undefined;
};

export type Design = {
  readonly conf: CorosyncConf;
  readonly nodes: readonly NodeName[];
  readonly configuration: Configuration;
  readonly fencing: FencingConfig;
  readonly services: readonly DesignPrimitive[];
  readonly traffic: Traffic;
  readonly layout: CompleteLayout;
  readonly wiring: Wiring;
  readonly hosts: readonly HostSpec[];
  /** The IDs of the constraints that make the hosts start with the current placement. */
  readonly pins: readonly string[];
  readonly assumptions: readonly string[];
  readonly limitations: readonly string[];
};

const NODES_MAX = 8;
/** Every node probes every resource, so the time of a run grows with the product of their numbers. */
const PROBES_MAX = 400;
const DEFAULT_WATCHDOG_MS = 5000;

/** Returns the design, or one message for each error in the input. */
export function readDesign(input: DesignInput): Result<Design, readonly string[]> {
  const { conf } = input;
  const tooLarge = sizeError(input);
  if (tooLarge !== undefined) return fail([tooLarge]);
  const statements: Statements = { assumptions: [], limitations: [] };
  const root = prepareCib(input.cib, conf.nodes, statements);
  const { configuration } = readConfiguration(root);
  const fencing = readFencingConfig(configuration);
  const nodes = conf.nodes.map(({ name }) => name);
  const traffic = readTraffic(root, input.cabling);
  const physical = readLayout(input, configuration, fencing, traffic);
  if (!physical.ok) {
    const file = input.wiring?.file ?? 'the derived wiring';
    return fail(
      physical.fault.map(
        ({ line, text }) => `${file}: ${line === undefined ? '' : `line ${line}: `}${text}`,
      ),
    );
  }
  const { layout, wiring } = physical.value;
  const placed = withCurrentPlacement(root, readCibElement(input.cib).cib);
  const hosts = hostsOf(conf, layout, encodeCibFile({ root: placed.root, term: 0 }));
  if (!hosts.ok) return hosts;
  const conflicts = timeConflicts(configuration, hosts.value);
  if (conflicts.length > 0) return fail(conflicts);
  const assumptions = [...layout.assumptions, ...statements.assumptions];
  const limitations = [...layout.limitations, ...statements.limitations];
  const services = servicesOf(configuration);
  return ok({
    conf,
    nodes,
    configuration,
    fencing,
    services,
    traffic,
    layout,
    wiring,
    hosts: hosts.value,
    pins: placed.pins,
    assumptions,
    limitations,
  });
}

function sizeError({ conf, cib }: DesignInput): string | undefined {
  if (conf.nodes.length > NODES_MAX)
    return `${conf.file} lists ${conf.nodes.length} nodes, but at most ${NODES_MAX} can be analyzed`;
  const { resources } = readConfiguration(cib).configuration;
  const count = [...everyResource(resources)].filter(({ kind }) => kind === 'primitive').length;
  const most = Math.floor(PROBES_MAX / Math.max(2, conf.nodes.length));
  return count > most
    ? `the CIB has ${count} primitive resources, but at most ${most} can be analyzed with this number of nodes; analyze a copy that contains one resource of each kind`
    : undefined;
}

function readLayout(
  input: DesignInput,
  configuration: Configuration,
  fencing: FencingConfig,
  traffic: Traffic,
): Result<Pick<Design, 'layout' | 'wiring'>, readonly WiringError[]> {
  const { conf } = input;
  const nodes = conf.nodes.map(({ name }) => name);
  const selfFencing = selfFencingOf(input, configuration, fencing);
  const parsed = input.wiring === undefined ? ok(EMPTY_LAYOUT) : parseWiring(input.wiring.text);
  if (!parsed.ok) return parsed;
  const checked = checkLayout(parsed.value, {
    nodes,
    links: conf.totem.links.map(({ link }) => link),
    devices: everyFenceDevice(configuration).map(({ device }) => device.id),
    carried: [...traffic.clients, ...traffic.replicas].map(({ id }) => id),
    hasArbitrator: confArbitratorDevice(conf.quorum) !== undefined,
    disks: selfFencing.disks.length,
  });
  if (!checked.ok) return checked;
  const layout = completeLayout(checked.value, { conf, fencing, selfFencing, traffic });
  if (!layout.ok) return fail([layout.fault]);
  const wiring = wiringOf(layout.value, fencing, nodes);
  return wiring.ok ? ok({ layout: layout.value, wiring: wiring.value }) : fail([wiring.fault]);
}

function selfFencingOf(
  { sbd }: DesignInput,
  configuration: Configuration,
  { devices }: FencingConfig,
): SelfFencing {
  if (sbd !== undefined) {
    const { file, settings } = sbd;
    return settings === undefined
      ? { watchdogMs: 0, disks: [], source: `${file} does not exist` }
      : { watchdogMs: settings.timeoutMs, disks: settings.disks, source: `from ${file}` };
  }
  const sbdDevices = devices.filter(isSbdFenceDevice);
  const paths = [...new Set(sbdDevices.flatMap(({ parameters }) => sbdDevicePaths(parameters)))];
  const disks = sbdDevices.length > 0 && paths.length === 0 ? ['(SBD_DEVICE)'] : paths.slice(0, 3);
  const waitMs = clusterOption(configuration, 'stonith-watchdog-timeout');
  const isReported =
    parseBoolean(mergeNvSets(configuration.properties).get('have-watchdog')) === true;
  if (waitMs === 0 && !isReported && disks.length === 0 && !devices.some(isWatchdogFenceDevice))
    return { watchdogMs: 0, disks, source: 'the CIB does not mention one' };
  const watchdogMs =
    waitMs === 'auto' || waitMs === 0
      ? DEFAULT_WATCHDOG_MS
      : Math.max(2000, Math.min(DEFAULT_WATCHDOG_MS, waitMs / 2));
  return { watchdogMs, disks, source: 'the CIB relies on one' };
}

function hostsOf(
  conf: CorosyncConf,
  layout: CompleteLayout,
  cibFile: string,
): Result<readonly HostSpec[], readonly string[]> {
  const hosts: HostSpec[] = [];
  const disks = partsOf(layout, 'disk').map(({ name }, index) => ({
    element: name,
    path: layout.diskPaths[index] ?? name,
  }));
  const sbd =
    disks.length === 0 ? undefined : { disks, msgwaitMs: milliseconds(layout.times.msgwait) };
  for (const self of conf.nodes) {
    const quorum = quorumConfig(conf, self);
    if (!quorum.ok) return quorum;
    const links = linksSettings(conf, self);
    const watchdogMs = findPart(layout, self.name)?.watchdogMs ?? 0;
    hosts.push({
      id: self.id,
      name: self.name,
      settings: {
        ring: ringConfig(conf, self),
        node: { ...nodeMachineSettings(conf, self, quorum.value), canBorrowAddresses: true },
        links: links.links.length > 1 ? links : undefined,
      },
      cibFile,
      watchdogMs: watchdogMs === 0 ? undefined : milliseconds(watchdogMs),
      sbd: watchdogMs === 0 ? undefined : sbd,
    });
  }
  return ok(hosts);
}

/** Returns the conflicts between timeouts because of which the daemon would refuse to start. */
function timeConflicts(
  configuration: Configuration,
  hosts: readonly HostSpec[],
): readonly string[] {
  const conflicts = hosts.flatMap(({ watchdogMs, sbd }) =>
    watchdogMs === undefined
      ? []
      : [
          ...impossibleTimes({ watchdogMs, msgwaitMs: sbd?.msgwaitMs }),
          ...watchdogFencingTimeConflicts(
            { timeoutMs: watchdogMs, msgwaitMs: sbd?.msgwaitMs },
            configuration,
          ),
        ],
  );
  return [...new Set(conflicts)];
}
