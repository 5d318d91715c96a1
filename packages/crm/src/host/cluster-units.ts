/**
 * Stops the services that packages have started on a new node. If the node joined with them running, the cluster would
 * find them active twice and restart the instance that is in use.
 */
import { fail, ok, type Result, wallClockNow } from '@holdfast/base';
import {
  everyElement,
  readCibElement,
  setCibClusterProperty,
  type XmlElement,
} from '@holdfast/cib';
import {
  type Cluster,
  type ClusterResource,
  everyResourcePart,
  instanceParameters,
  readClusterStatus,
} from '@holdfast/status';
import { type CrmShell, printShellInfo } from '../core/shell.ts';
import { runHostProgram } from './run-program.ts';
import { isSystemdNode } from './service.ts';

const UNIT_CLASSES: readonly string[] = ['systemd', 'service', 'lsb'];
const STOP_MS_MAX = 30 * 60_000;

export type SingleResources = {
  /** The primitives that the cluster expects to find on at most one node. */
  readonly ids: readonly string[];
  /** The units that only the cluster may start. */
  readonly units: readonly string[];
};

export function findSingleResources(cib: XmlElement): SingleResources {
  const managed = setCibClusterProperty(cib, 'maintenance-mode', 'false');
  const cluster = readClusterStatus(readCibElement(managed).cib, wallClockNow());
  // A node that is not probed may run a service of its own under the same name.
  const unprobed = [...everyElement(cib)]
    .filter(({ attributes }) => /never|exclusive/.test(attributes['resource-discovery'] ?? ''))
    .map(({ attributes }) => attributes['rsc']);
  const isSingle = (each: ClusterResource | undefined): boolean =>
    each === undefined ||
    (['primitive', 'group'].includes(each.variant) &&
      !unprobed.includes(each.xmlId) &&
      isSingle(each.parent));
  const parts = everyResourcePart(cluster.resources).filter(
    ({ isManaged, isRemoved }) => isManaged && !isRemoved,
  );
  const singles = parts.filter(isSingle);
  const units = [
    ...singles.flatMap(({ agent }) =>
      agent !== undefined && UNIT_CLASSES.includes(agent.class) ? agent.type : [],
    ),
    ...parts.flatMap((part) => debianPostgresUnit(cluster, part) ?? []),
  ];
  return { ids: singles.map(({ xmlId }) => xmlId), units: [...new Set(units)] };
}

/** The empty database of a new installation would be taken for a second primary. */
function debianPostgresUnit(cluster: Cluster, part: ClusterResource): string | undefined {
  if (part.agent?.type !== 'postgres') return undefined;
  const file = instanceParameters(cluster, part, undefined).get('config_file') ?? '';
  const [, version, name = ''] = /^\/etc\/postgresql\/(\d+)\/([^/]+)\//.exec(file) ?? [];
  return version && `postgresql@${version}-${name}`;
}

/** Disables and stops the units, and the sockets, timers and paths that start them. */
export async function releaseUnits(
  shell: CrmShell,
  units: readonly string[],
  isDryRun = false,
): Promise<Result<void, string>> {
  if (!isSystemdNode(shell.options.root)) return ok(undefined);
  const shown = await Promise.all(
    ['TriggeredBy', 'Id'].flatMap((property) =>
      units.map((unit) => systemctl('show', `--property=${property}`, '--value', '--', unit)),
    ),
  );
  for (const unit of new Set(shown.flatMap(({ stdout }) => stdout.match(/\S+/g) ?? [])))
    for (const action of await neededActions(unit)) {
      printShellInfo(
        shell,
        `${isDryRun ? 'would run' : 'running'} systemctl ${action} ${unit}, because the cluster manages this service`,
      );
      if (isDryRun) continue;
      const { code, stderr } = await systemctl(action, '--', unit);
      if (code !== 0) return fail(`systemctl ${action} ${unit} failed: ${stderr.trim()}`);
    }
  return ok(undefined);
}

async function neededActions(unit: string): Promise<readonly string[]> {
  const boot = (await systemctl('is-enabled', '--', unit)).stdout.trim();
  const state = (await systemctl('is-active', '--', unit)).stdout.trim();
  const stop = state === 'failed' ? 'reset-failed' : 'stop';
  return [...(boot === 'enabled' ? ['disable'] : []), ...(state === 'inactive' ? [] : [stop])];
}

function systemctl(...words: readonly string[]): ReturnType<typeof runHostProgram> {
  return runHostProgram('systemctl', words, STOP_MS_MAX);
}
