/** Plans the removal of a virtual machine, which becomes a plain libvirt guest with its current data. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { guestLayoutOf, type GuestDomain } from '@holdfast/guest';
import { type NodePair, onBothNodes, runScript, startingWith } from '../../change/nodes.ts';
import { setAsideCommand } from '../common/plan.ts';
import { nodeWithRole } from '../common/readiness.ts';
import type { ConfiguredPrimitive } from '../common/preparation.ts';
import { runCrmCommands } from '../common/resources.ts';
import { volumeProgress, withPromotedVolume } from '../volume/synchronize.ts';
import { readDefinition } from './definition.ts';
import {
  exportImages,
  exportState,
  type GuestExport,
  isVolumeEmpty,
  planExport,
} from './export.ts';
import { VIRSH } from './libvirt.ts';
import { jobFile } from './transfer.ts';
import { type PlannedPart, type RemovalContext, stepOnBothNodes } from '../common/removal.ts';
import { lastWriter } from '../volume/remove.ts';

export async function guestRemoval(
  context: RemovalContext,
  { id, parameters: { config = '', volume = '' } }: ConfiguredPrimitive,
): Promise<PlannedPart> {
  const { stamp } = context;
  const local = context.nodes.find(({ isLocal }) => isLocal) ?? context.nodes[0];
  const nodes = startingWith(context.nodes, lastWriter(context, `${id}-volume`) ?? local.name);
  const [node] = nodes;
  const idle = await checkVolume(nodes, volume);
  const domain = idle.ok ? await readDefinition(node, config) : idle;
  if (!domain.ok) return fail([domain.fault]);
  const guest = { id, volume, domain: domain.value };
  const part: PlannedPart = (await isVolumeEmpty(node, domain.value))
    ? ok({
        warnings: [`the volume ${volume} holds no guest, so no disks are copied from it`],
        summary: [`Restore ${domain.value.name} in libvirt from a backup, and run crm setup vm.`],
      })
    : await planReturn({ ...context, nodes }, guest);
  if (!part.ok) return part;
  const setAside = stepOnBothNodes(nodes, `set ${config} aside`, [
    setAsideCommand(config, `removed-${stamp}`),
    setAsideCommand(`${config}.previous`, `removed-${stamp}`),
  ]);
  return ok({ ...part.value, lastSteps: [...(part.value.lastSteps ?? []), ...setAside] });
}

/** Gives the guest back to libvirt on the first node. */
async function planReturn(
  context: RemovalContext,
  {
    id,
    volume,
    domain,
  }: { readonly id: string; readonly volume: string; readonly domain: GuestDomain },
): Promise<PlannedPart> {
  const { cluster, nodes, stamp, to } = context;
  const [node] = nodes;
  const plan = await planExport(node, domain, `${id}-${stamp}`, to);
  if (!plan.ok) return fail([plan.fault]);
  const { name } = plan.value.domain;
  const paths = plan.value.images.map(({ path }) => path);
  const isRunning = nodeWithRole(cluster, id, 'Started') !== undefined;
  const commands = [
    `${VIRSH} define ${shellLine(plan.value.definition)}`,
    ...(isRunning
      ? [
          `[ "$(${VIRSH} domstate --domain ${shellLine(name)})" = running ] || ${VIRSH} start --domain ${shellLine(name)}`,
        ]
      : []),
  ];
  return ok({
    actions: [
      {
        title: `${node.name}: copy the current disks of ${name} from the volume, and verify them`,
        details: paths,
        run: () => exportGuest(context, { clone: `${id}-volumes`, resource: volume }, plan.value),
      },
    ],
    lastSteps: [
      {
        kind: 'commands',
        node: node.name,
        title: `give ${name} back to libvirt`,
        commands,
        undo: [],
      },
    ],
    warnings: isRunning
      ? [
          `${name} is unavailable while its disks are copied; as at every stop, it is powered off if it ignores the shutdown request`,
        ]
      : [],
    summary: [
      `${name} is a plain libvirt guest on ${node.name}, with its current data in ${paths.join(', ')}`,
      `To start it with its host, run there: ${shellLine('virsh', 'autostart', name)}`,
    ],
  });
}

/** Finds the obstacles to the copy while the guest still runs. */
async function checkVolume(nodes: NodePair, resource: string): Promise<Result<unknown, string>> {
  const progress = await volumeProgress(nodes, resource);
  if (progress.kind === 'pending')
    return fail(
      `the copies of ${resource} are not in sync; bring both nodes online, and wait until crm volume status shows both as up to date`,
    );
  const args = [
    jobFile(resource),
    'the copy of an interrupted command is still running; wait until qemu-img has exited',
  ];
  return onBothNodes(nodes, (node) =>
    runScript(node, '[ ! -e "$1" ] || flock -n "$1" true || { echo "$2" >&2; exit 1; }', { args }),
  );
}

/** The volume is unmanaged meanwhile. Otherwise a probe would find it active, and the failed stop would fence the node. */
async function exportGuest(
  { shell, nodes }: RemovalContext,
  { clone, resource }: { readonly clone: string; readonly resource: string },
  plan: GuestExport,
): Promise<Result<unknown, string>> {
  const { domain } = plan;
  const volume = { resource, device: domain.disks[0]?.path ?? '' };
  const transfer = { shell, node: nodes[0], volume, layout: guestLayoutOf(domain) };
  const unmanaged = await runCrmCommands(shell, [['resource', 'unmanage', clone]]);
  if (!unmanaged.ok) return unmanaged;
  const exported = await withPromotedVolume(shell, nodes, volume, async () => {
    // The plan could not read a volume that was stopped.
    if (await isVolumeEmpty(nodes[0], domain))
      return fail(
        `the volume ${resource} holds no guest; to remove it without a copy, run ${shellLine('crm', '--wait', 'resource', 'start', clone)} first`,
      );
    const restored = await exportState(transfer, domain);
    return restored.ok ? exportImages(transfer, plan) : restored;
  });
  const idle = exported.ok ? exported : await checkVolume(nodes, resource);
  const managed = idle.ok ? await runCrmCommands(shell, [['resource', 'manage', clone]]) : idle;
  return exported.ok ? managed : exported;
}
