/**
 * Examines the configured guests on this node, whether or not they run here: what else could start or stop them, and
 * which interfaces they use. Their autostart is suspended. Child processes read the files, because a definition may be on storage that hangs.
 */
import { basename } from 'node:path';
import { isGuestAgent, shellLine } from '@holdfast/base';
import { mayResourceBeActive, metaOption } from '@holdfast/cib';
import {
  findGuestManagers,
  type GuestDomain,
  guestHostNics,
  type GuestRunner,
  parseGuestDomain,
  restoreGuestAutostart,
  suspendGuestAutostart,
} from '@holdfast/guest';
import type { UnitWarning } from '@holdfast/runners';
import {
  type Cluster,
  type ClusterResource,
  instanceParameters,
  isMigrating,
  primitivesOf,
} from '@holdfast/status';

type Drivers = {
  readonly run: GuestRunner;
  readonly hasLibvirt: () => boolean;
  readonly self: () => string;
  /** Returns undefined if no guest is configured. */
  readonly status: () => Cluster | undefined;
};

type Known = {
  readonly config: string;
  readonly domain: GuestDomain;
  readonly nics: readonly string[];
};

const IS_RUNNING = 'grep -qaF -e "guest=$1," "/proc/$(cat "/run/libvirt/qemu/$1.pid")/cmdline"';
/** holdfast.service starts this target, unless libvirt was installed later. */
const HOLD_SCOPES =
  'systemctl --quiet is-active "$1" || systemctl --no-block --job-mode=fail start "$1"';

export class GuestSurvey {
  readonly #drivers: Drivers;
  readonly #known = new Map<string, Known>();
  /** The resources whose autostart stayed suspended in the last survey. */
  #suspended: string | undefined;

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
  }

  nicsOf(resource: string): readonly string[] {
    return this.#known.get(resource)?.nics ?? [];
  }

  async survey(): Promise<readonly UnitWarning[]> {
    const { run, status } = this.#drivers;
    const cluster = status();
    const guests = guestsOf(cluster);
    for (const id of this.#known.keys())
      if (!guests.some(({ xmlId }) => xmlId === id)) this.#known.delete(id);
    await this.#restoreAutostart(guests);
    if (cluster === undefined) return [];
    await run(['sh', '-c', HOLD_SCOPES, 'sh', 'virt-guest-shutdown.target']);
    const warnings: UnitWarning[] = [];
    for (const guest of guests) warnings.push(...(await this.#examine(cluster, guest)));
    return warnings;
  }

  async #restoreAutostart(guests: readonly ClusterResource[]): Promise<void> {
    const kept = guests.filter(isGuarded).map(({ xmlId }) => xmlId);
    if (kept.join() === this.#suspended || !this.#drivers.hasLibvirt()) return;
    this.#suspended = kept.join();
    await restoreGuestAutostart(this.#drivers.run, kept);
  }

  async #examine(cluster: Cluster, guest: ClusterResource): Promise<readonly UnitWarning[]> {
    const { run, self, status } = this.#drivers;
    const { xmlId: resource, agent } = guest;
    const config = instanceParameters(
      cluster,
      guest,
      cluster.nodeByName.get(self().toLowerCase()),
    ).get('config');
    const domain = config === undefined ? undefined : await this.#read(resource, config);
    if (domain === undefined) return [];
    if (isGuarded(guest)) await suspendGuestAutostart(run, resource, domain);
    if (!guest.isManaged) return [];
    const problems = await findGuestManagers(run, domain, {
      allowsDefinition: agent?.type === 'VirtualDomain',
    });
    const isStray =
      isStoppedOn(cluster, resource, self()) &&
      (await run(['sh', '-c', IS_RUNNING, 'sh', domain.name])).ok &&
      isStoppedOn(status(), resource, self());
    const message = `${domain.name} was started outside the cluster, which considers it stopped on this node; if it also runs elsewhere, run ${shellLine('virsh', 'destroy', domain.name)} on this node, and otherwise crm resource refresh ${resource}`;
    return [...problems, ...(isStray ? [{ code: 'guest-stray', message }] : [])].map((each) => ({
      ...each,
      resource,
      isAdvice: false,
    }));
  }

  /** The file may be on a volume that only the active node has mounted. libvirt may then have one of the same name. */
  async #read(resource: string, config: string): Promise<GuestDomain | undefined> {
    const { run } = this.#drivers;
    const text = await run(['cat', '--', config]);
    const known = this.#known.get(resource);
    if (!text.ok && known?.config === config) return known.domain;
    const local = text.ok ? text : await run(['cat', `/etc/libvirt/qemu/${basename(config)}`]);
    const parsed = parseGuestDomain(local.ok ? local.value : '');
    if (!parsed.ok) return undefined;
    const domain = parsed.value;
    this.#known.set(resource, { config, domain, nics: await guestHostNics(run, domain) });
    return domain;
  }
}

/** This includes a guest in maintenance, which may end while this node is down. */
function isGuarded({ meta }: ClusterResource): boolean {
  return metaOption(meta, 'is-managed');
}

function guestsOf(cluster: Cluster | undefined): readonly ClusterResource[] {
  return (cluster?.resources ?? [])
    .filter(({ variant }) => variant !== 'clone')
    .flatMap(primitivesOf)
    .filter(({ agent, isRemoved }) => isGuestAgent(agent) && !isRemoved);
}

/** The target of a migration has a process before the cluster records an operation there. */
function isStoppedOn(cluster: Cluster | undefined, id: string, node: string): boolean {
  const guest = guestsOf(cluster).find(({ xmlId }) => xmlId === id);
  const history = cluster?.cib.status.nodes
    .find(({ name }) => name === node)
    ?.history.find(({ resource }) => resource === id);
  return (
    guest !== undefined &&
    history !== undefined &&
    !isMigrating(guest) &&
    !mayResourceBeActive(history)
  );
}
