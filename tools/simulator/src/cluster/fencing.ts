/** The fence devices of a simulated cluster: how they are configured, and how they are wired. */
import type { Plug, Route, Wiring, WiringElement } from '@holdfast/world';
import { ARBITRATOR } from '@holdfast/world';
import { type ClusterDesign, isFencedByWatchdog, nodeNames } from '../scenario/scenario.ts';
import { delayParameters } from './delays.ts';
import { writtenParameters } from './fence-forms.ts';
import { sbdParameters, sbdWiring, usesSbd } from './sbd.ts';

/** A device as one node sees it. Several nodes may share a device. */
type Device = { readonly id: string; readonly kind: 'pdu' | 'bmc' | 'watchdog' | 'sbd' };

/** The parameters of each device. */
type Devices = ReadonlyMap<string, Readonly<Record<string, string>>>;

/** Maximum difference between the times at which two nodes detect a split and decide to fence. */
export const SKEW_MS = 4000;

/** The length of the random part of a delay. */
const DELAY_RANGE_MS = 5000;

/** Returns the PDUs that supply the node. */
function pdusOf({ fencing }: ClusterDesign, node: string): readonly string[] {
  if (fencing.includes('dual')) return ['pdu-a', 'pdu-b'];
  return fencing === 'shared-pdu' ? ['pdu-a'] : [`pdu-${node}`];
}

/** Returns the node's fencing levels, each of which is a list of devices that must all succeed. */
export function fencingLevels(
  cluster: ClusterDesign,
  node: string,
): readonly (readonly Device[])[] {
  const { fencing } = cluster;
  const levels: (readonly Device[])[] = [];
  if (fencing.includes('bmc')) levels.push([{ id: `bmc-${node}`, kind: 'bmc' }]);
  if (fencing.includes('pdu'))
    levels.push(pdusOf(cluster, node).map((id) => ({ id, kind: 'pdu' })));
  if (isFencedByWatchdog(cluster) && levels.length > 0)
    levels.push([{ id: 'watchdog', kind: 'watchdog' }]);
  if (usesSbd(cluster)) levels.push([{ id: 'sbd', kind: 'sbd' }]);
  return fencing.startsWith('sbd') ? levels.reverse() : levels;
}

export function bmcTimeoutMs({ slowestDeviceMs }: Pick<ClusterDesign, 'slowestDeviceMs'>): number {
  return 2 * slowestDeviceMs + 2000;
}

/** Returns the timeouts and the delay with which a PDU or a BMC fences the node. */
function powerParameters(
  cluster: ClusterDesign,
  node: string,
  kind: Device['kind'],
): Record<string, string> {
  const { delay, slowestDeviceMs } = cluster;
  const longestDelayMs = (delay?.ms ?? 0) + (delay?.style === 'range' ? DELAY_RANGE_MS : 0);
  // Only a BMC with a level behind it gives up early. A retry must not coincide with the peer's fencing operation.
  const isFirstLevel = kind === 'bmc' && cluster.fencing.startsWith('bmc-then');
  const timeout = `${isFirstLevel ? bmcTimeoutMs(cluster) : longestDelayMs + 2 * slowestDeviceMs + SKEW_MS}ms`;
  const isCareful = delay?.mistake === undefined;
  return {
    ...(isCareful && { pcmk_off_timeout: timeout, pcmk_status_timeout: timeout }),
    ...(cluster.holdUpMs === undefined && { discharge_time: '0' }),
    ...(isCareful && kind === 'bmc' && { pcmk_off_retries: '1' }),
    ...delayParameters(delay, node),
  };
}

/** Returns the parameters of each device. Unless the delay is a mistake, they suit devices this slow. */
export function deviceParameters(cluster: ClusterDesign): Devices {
  const { delay } = cluster;
  const devices = new Map<string, Record<string, string>>();
  for (const [index, node] of nodeNames(cluster).entries())
    for (const { id, kind } of fencingLevels(cluster, node).flat()) {
      const known = devices.get(id);
      const map = [known?.['pcmk_host_map'] ?? [], `${node}:${index + 1}`].flat().join(';');
      const parameters = {
        ...known,
        ...(cluster.hasNeighborProbes === true && { ip: id }),
        pcmk_host_map: map,
        ...powerParameters(cluster, node, kind),
      };
      if (kind === 'sbd') devices.set(id, sbdParameters(cluster));
      else devices.set(id, kind === 'watchdog' ? { pcmk_host_check: 'none' } : parameters);
    }
  for (const [id, parameters] of devices)
    if (delay?.style === 'range' && id.endsWith(delay.node))
      parameters['pcmk_delay_max'] = `${delay.ms + DELAY_RANGE_MS}ms`;
  return inFenceForms(cluster, devices);
}

function inFenceForms(cluster: ClusterDesign, plain: Devices): Devices {
  if (cluster.fenceForms === undefined) return plain;
  const devices = new Map(plain);
  const { plugs } = clusterWiring(cluster);
  for (const [id, own] of Map.groupBy(plugs, ({ device }) => device))
    devices.set(
      id,
      writtenParameters({
        cluster,
        isBmc: id.startsWith('bmc'),
        plugs: own.map(({ plug = '' }) => [nodeNames(cluster)[Number(plug) - 1] ?? '', plug]),
        parameters: devices.get(id) ?? {},
      }),
    );
  return devices;
}

/**
 * Returns the wiring. There are two feeds, which alternate between the PDUs. Each link has a switch of its own, and the
 * devices and the arbitrator are reached through a management switch.
 */
export function clusterWiring(cluster: ClusterDesign): Wiring {
  const names = nodeNames(cluster);
  const pdus = [...new Set(names.flatMap((node) => pdusOf(cluster, node)))];
  const switches = Array.from({ length: cluster.links }, (_, link) => `switch-${link}`);
  const element = (
    name: string,
    kind: WiringElement['kind'],
    ...poweredBy: string[]
  ): WiringElement => ({ name, kind, poweredBy });
  const elements = [
    ...['feed-0', 'feed-1'].map((name) => element(name, 'feed')),
    ...pdus.map((name, index) => element(name, 'pdu', `feed-${index % 2}`)),
    ...[...switches, 'management'].map((name) => element(name, 'switch', 'feed-0', 'feed-1')),
    ...(cluster.arbitrator === undefined ? [] : [element(ARBITRATOR, 'arbitrator')]),
  ];
  const routes: Route[] = [];
  const plugs: Plug[] = [];
  for (const [index, node] of names.entries()) {
    const outlets = pdusOf(cluster, node).map((pdu) =>
      element(`${pdu}/${index + 1}`, 'outlet', pdu),
    );
    const supplies = outlets.map(({ name }) => name);
    const cables = switches.map((name) => element(`${node}/${name}`, 'cable'));
    elements.push(...outlets, ...cables, {
      ...element(node, 'node', ...supplies),
      holdUpMs: cluster.holdUpMs,
    });
    for (const peer of names.slice(0, index))
      routes.push(
        ...switches.map((name, link) => ({
          from: node,
          to: peer,
          link,
          via: [`${node}/${name}`, name, `${peer}/${name}`],
        })),
      );
    for (const { id, kind } of fencingLevels(cluster, node).flat()) {
      if (kind === 'watchdog' || kind === 'sbd') continue;
      if (kind === 'bmc') elements.push(element(id, 'bmc', ...supplies));
      plugs.push({
        device: id,
        plug: String(index + 1),
        controller: id,
        switches: kind === 'bmc' ? node : `${id}/${index + 1}`,
        meterLagMs: cluster.meterLagMs,
      });
    }
  }
  for (const to of new Set([...plugs.map(({ controller }) => controller), ARBITRATOR]))
    routes.push(...names.map((from) => ({ from, to, via: ['management'] })));
  const storage = sbdWiring(cluster);
  return {
    elements: [...elements, ...storage.elements],
    routes: [...routes, ...storage.routes],
    plugs,
  };
}
