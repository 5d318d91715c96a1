/** The recipe `crm setup vm`: inspects both nodes and passes the findings to the planner. */
import { fail, hostInstallAdvice, ok } from '@holdfast/base';
import {
  findGuestManagers,
  guestDefinitionPath,
  guestHostNics,
  parseGuestDomain,
  planGuestLayout,
  replicatedGuestXml,
  VIRTUAL_DOMAIN_AGENT,
} from '@holdfast/guest';
import { onBothNodes, probeNode, type RecipeNode, startingWith } from '../../change/nodes.ts';
import { backupStamp, type PlanningContext, type RecipePlan } from '../common/plan.ts';
import { findMissingCheckProgram } from '../common/checks.ts';
import { inspectDevice, planDevice } from '../volume/device.ts';
import type { DiskFacts } from '../volume/disk.ts';
import type { Planned } from '../common/application.ts';
import {
  examineHosts,
  findHostTies,
  findLocalNetworks,
  listManagedGuests,
  type ManagedGuest,
  problemsOn,
  withUsableName,
} from './definition.ts';
import { inspectImages, listUsedPaths } from './images.ts';
import { listGuests, runnerOf, statePaths } from './libvirt.ts';
import { planGuest } from './plan.ts';
import { chooseSource, type PlacedGuest } from './source.ts';
import type { GuestAnswers } from './questions.ts';

type Site = {
  readonly name: string;
  readonly guest: PlacedGuest;
  readonly guests: readonly PlacedGuest[];
  readonly managed: readonly ManagedGuest[];
};

export async function inspectAndPlan(context: PlanningContext<GuestAnswers>): Planned<RecipePlan> {
  const { cib, answers } = context;
  const managed = await listManagedGuests(context.nodes, cib);
  const owner = managed.find(({ domain }) => [domain.name, domain.uuid].includes(answers.domain));
  if (owner !== undefined)
    return fail([
      `the resource ${owner.id} already manages ${owner.domain.name}; to set it up again, remove that resource first`,
    ]);
  const listed = await onBothNodes(context.nodes, async (node) => {
    const found = await listGuests(node);
    return found.ok ? ok(found.value.map((each) => ({ ...each, node: node.name }))) : found;
  });
  if (!listed.ok) return fail([listed.fault]);
  const guests = listed.value.flat();
  const source = chooseSource(guests, answers);
  if (!source.ok) return fail([source.fault]);
  const { guest } = source.value;
  const nodes = startingWith(context.nodes, guest.node);
  const images = await inspectImages(nodes[0], guest);
  if (!images.ok) return images;
  const nics = await guestHostNics(runnerOf(nodes[0]), guest.domain);
  const device = await inspectDevice({ ...context, nodes, clients: nics.map((nic) => ({ nic })) });
  if (!device.ok) return fail([device.fault]);
  // The other node needs neither the original disks nor their pools.
  const path = planDevice(device.value).synchronize.device;
  const future = parseGuestDomain(
    replicatedGuestXml(guest.domain, path, planGuestLayout(images.value)),
  );
  if (!future.ok) return fail([future.fault]);
  const hosts = await examineHosts(nodes, future.value, managed);
  const site = { name: device.value.name, guest, guests, managed };
  const conflicts = await Promise.all([
    ...([0, 1] as const).map((index) =>
      findConflicts(nodes[index], device.value.nodes[index].disk, site),
    ),
    ...nodes.map((node) => findMissingCheckProgram(node, answers)),
  ]);
  return planGuest({
    ...source.value,
    ...{ answers, images: images.value, device: device.value, stamp: backupStamp() },
    hostTies: await findHostTies(nodes[0], future.value),
    localNetworks: await findLocalNetworks(nodes[0], future.value),
    hosts: { ...hosts, errors: [...hosts.errors, ...findNameConflicts(site), ...conflicts.flat()] },
  });
}

function findNameConflicts({ name: id, guest, guests, managed }: Site): readonly string[] {
  const { name } = withUsableName(guest.domain, id);
  return [...guests, ...managed].some(
    ({ domain }) => domain.name === name && domain.uuid !== guest.uuid,
  )
    ? [`another guest is already named ${name}; rename one of them with virsh domrename`]
    : [];
}

async function findConflicts(
  node: RecipeNode,
  disk: DiskFacts,
  site: Site,
): Promise<readonly string[]> {
  const path = guestDefinitionPath(site.name);
  const files = await probeNode(node, 'require xmllint "$2"; [ ! -e "$1" ] || echo taken=yes', [
    path,
    VIRTUAL_DOMAIN_AGENT,
  ]);
  if (!files.ok)
    return [`${files.fault}; ${await hostInstallAdvice(runnerOf(node), 'virtualDomain')}`];
  // The other kinds of managers lose the guest together with its definition.
  const managers = (
    await findGuestManagers(runnerOf(node), site.guest.domain, { allowsDefinition: true })
  ).filter(({ code }) => code === 'guest-other-manager');
  return [
    ...(files.value.first('taken') === ''
      ? []
      : [`${node.name}: ${path} already exists; choose another --name`]),
    ...problemsOn(node, managers),
    ...(await findOverwrites(node, disk, site)),
  ];
}

/** A guest that is shut off does not hold its devices open, so only its definition shows that they are in use. */
async function findOverwrites(
  node: RecipeNode,
  disk: DiskFacts,
  { guest, guests }: Site,
): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const { domain, uuid } of guests.filter((each) => each.node === node.name)) {
    const used = await listUsedPaths(node, domain);
    if (!used.ok) return [used.fault];
    if ([...disk.aliases, ...disk.partitionNames].some((path) => used.value.includes(path)))
      errors.push(
        `${node.name}: ${disk.path} holds a disk of the guest ${domain.name}, and would be erased; choose an unused disk`,
      );
    const shared = statePaths(guest.domain).find((path) => used.value.includes(path));
    if (shared !== undefined && uuid !== guest.uuid)
      errors.push(
        `${node.name}: the guest ${domain.name} also uses ${shared}, which would be overwritten; give it a copy with virsh edit`,
      );
  }
  return errors;
}
