/** The shared disks of a simulated cluster: how they are configured, and how they are wired. */
import { milliseconds } from '@holdfast/base';
import { readWatchdogSettings } from '@holdfast/watchdog';
import type { SbdSpec, Wiring } from '@holdfast/world';
import { type ClusterDesign, nodeNames } from '../scenario/scenario.ts';
import { delayParameters } from './delays.ts';

/** A disk that is connected to the nodes, but that the fence device does not use. */
export const SPARE_DISK = '/dev/sbd-spare';

const STORAGE_SWITCH = 'storage';

export function usesSbd({ fencing }: Pick<ClusterDesign, 'fencing'>): boolean {
  return fencing.includes('sbd');
}

/** Returns the disks of the fence device. The path of a disk is also the name of its wiring element. */
export function sbdPaths(cluster: ClusterDesign): readonly string[] {
  const length = usesSbd(cluster) ? (cluster.sbdDisks ?? 1) : 0;
  return Array.from({ length }, (_, index) => `/dev/sbd-${index + 1}`);
}

export function msgwaitMs(cluster: ClusterDesign): number {
  return usesSbd(cluster) ? 2 * (cluster.watchdogMs ?? 0) : 0;
}

/** Returns the text of /etc/holdfast/sbd, in one of the styles that are found on real hosts. */
function sbdFileText({ sbdStyle }: ClusterDesign, paths: readonly string[]): string {
  if (sbdStyle === 'options') return `SBD_OPTS="${paths.map((path) => `-d ${path}`).join(' ')}"\n`;
  return `SBD_DEVICE="${paths.join(';')}"${sbdStyle === 'legacy' ? ' # shared' : ''}\n`;
}

/** Returns the disks that a node watches. They are read from its SBD file as the daemon reads them. */
export function sbdSpec(cluster: ClusterDesign, paths = sbdPaths(cluster)): SbdSpec | undefined {
  if (paths.length === 0) return undefined;
  const settings = readWatchdogSettings(sbdFileText(cluster, paths), 'sbd');
  // The file is valid. If it is refused nevertheless, the node cannot be fenced, and the checks report that.
  if (!settings.ok) return undefined;
  const disks = settings.value.disks.map((path) => ({ path, element: path }));
  return disks.length === 0 ? undefined : { disks, msgwaitMs: milliseconds(msgwaitMs(cluster)) };
}

export function sbdParameters(cluster: ClusterDesign): Record<string, string> {
  const { delay } = cluster;
  const timeout = `${Math.ceil(1.2 * msgwaitMs(cluster)) + 3000}ms`;
  return {
    devices: sbdPaths(cluster).join(),
    pcmk_off_timeout: timeout,
    pcmk_reboot_timeout: timeout,
    ...delayParameters(delay, delay?.node ?? ''),
  };
}

/** Returns the disks and the routes to them, which all pass through one storage switch. */
export function sbdWiring(cluster: ClusterDesign): Pick<Wiring, 'elements' | 'routes'> {
  if (!usesSbd(cluster)) return { elements: [], routes: [] };
  const disks = [...sbdPaths(cluster), SPARE_DISK];
  return {
    elements: [
      { name: STORAGE_SWITCH, kind: 'switch', poweredBy: ['feed-0', 'feed-1'] },
      ...disks.map((name) => ({ name, kind: 'disk', poweredBy: [] }) as const),
    ],
    routes: disks.flatMap((to) =>
      nodeNames(cluster).map((from) => ({ from, to, via: [STORAGE_SWITCH] })),
    ),
  };
}
