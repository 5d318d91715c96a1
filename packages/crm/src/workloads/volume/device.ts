/** Inspects two disks, and plans the DRBD device that replicates them, whatever it will contain. */
import { ok, type Result, shellLine } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { drbdFailedDiskPath } from '@holdfast/drbd';
import { type NodePair, onBothNodes, probeNode } from '../../change/nodes.ts';
import {
  type CrmObject,
  findValueConflicts,
  primitiveObject,
  promotionObjects,
} from '../common/objects.ts';
import type { PlanningContext, RecipeGoal, RecipePlan, RecipeStep } from '../common/plan.ts';
import { NO_PORT_FINDINGS, type PortFindings, testPort } from '../common/port-test.ts';
import type { Replication } from '../common/replication/choice.ts';
import { inspectReachableLink } from '../common/replication/reachable.ts';
import { releaseUnitSteps } from '../common/units.ts';
import {
  type DiskPair,
  diskSteps,
  findDiskLosses,
  findDiskWarnings,
  markedDisk,
} from './disk-plan.ts';
import { type DiskFacts, inspectDisk } from './disk.ts';
import {
  chooseMinorAndPort,
  type DrbdDefinition,
  type DrbdFacts,
  findDrbdErrors,
  findVersionErrors,
  formatDrbdResource,
  inspectDrbd,
  resourceFile,
} from './drbd.ts';
import { parseDisks, type VolumeAnswers } from './answers.ts';
import type { SynchronizeStep } from './synchronize.ts';
import { isNone } from '../common/answers.ts';

export type DeviceNodeFacts = {
  /** The node's own address, which DRBD uses. */
  readonly address: string;
  readonly disk: DiskFacts;
  readonly drbd: DrbdFacts;
};

export type DeviceFacts<Node = DeviceNodeFacts> = {
  readonly cib: XmlElement;
  readonly name: string;
  readonly keepsData: boolean;
  /** The node whose disk is copied comes first. */
  readonly nodes: readonly [Node, Node];
  readonly port?: PortFindings;
  readonly replication?: Replication;
};

/** `steps` prepare the disks for `synchronize`. */
type DevicePlan = Pick<RecipePlan, 'steps' | 'losses' | 'warnings'> & {
  readonly notes: readonly string[];
  readonly synchronize: SynchronizeStep;
  /** The clone, and the constraints of the resource that has the name of the setup. */
  readonly ties: readonly CrmObject[];
  readonly goal: Omit<RecipeGoal, 'dependents'>;
};

type DeviceContext = PlanningContext<VolumeAnswers & { readonly name: string }>;

/** Returns nothing if the options have already decided what happens to the disks. */
export async function listDisks(
  nodes: NodePair,
  { data, disk }: VolumeAnswers,
): Promise<readonly string[]> {
  if (data !== undefined || isNone(disk)) return [];
  const script = 'lsblk --paths --output NAME,SIZE,FSTYPE,LABEL,MOUNTPOINT | emit line';
  const listings = await onBothNodes(nodes, async (node) => {
    const output = await probeNode(node, script);
    if (!output.ok) return output;
    return ok([`Disks of ${node.name}:`, ...output.value.all('line').map((line) => `  ${line}`)]);
  });
  return listings.ok ? listings.value.flat() : [];
}

export function inspectDevice(context: DeviceContext): Promise<Result<DeviceFacts, string>> {
  return inspectReachableLink(context, 'DRBD', (replication) => inspectOver(context, replication));
}

async function inspectOver(
  { nodes, cib, answers }: DeviceContext,
  replication: Replication,
): Promise<Result<DeviceFacts, string>> {
  const { name, disk: wanted = [], data = 'new' } = answers;
  const paths = parseDisks(
    nodes.map((node) => node.name),
    wanted,
  );
  if (!paths.ok) return paths;
  const facts = await onBothNodes(nodes, async (node) => {
    const disk = await inspectDisk(node, paths.value.get(node.name) ?? '');
    if (!disk.ok) return disk;
    const drbd = await inspectDrbd(node, name);
    const address = replication.addresses[node === nodes[0] ? 0 : 1];
    return drbd.ok ? ok({ address, disk: disk.value, drbd: drbd.value }) : drbd;
  });
  if (!facts.ok) return facts;
  const port = await testPort(nodes, {
    user: 'DRBD',
    needsOneDirection: true,
    port: chooseMinorAndPort(facts.value.map(({ drbd }) => drbd)).port,
    addresses: replication.addresses,
  });
  return ok({ cib, name, keepsData: data !== 'new', nodes: facts.value, port, replication });
}

export function diskPairOf({ nodes, keepsData }: DeviceFacts): DiskPair {
  return { source: nodes[0].disk, target: nodes[1].disk, keepsData };
}

/** Returns the conflicts with DRBD and with the cluster. `findDiskErrors` covers the disks themselves. */
export function findDeviceErrors(facts: DeviceFacts): readonly string[] {
  const { cib, name, nodes, port = NO_PORT_FINDINGS } = facts;
  return [
    ...port.errors,
    ...nodes.flatMap(({ drbd, disk }) => findDrbdErrors(drbd, disk, name)),
    ...findVersionErrors(nodes.map(({ drbd }) => drbd)),
    ...findValueConflicts(
      cib,
      nodes.flatMap(({ disk }) => [...disk.aliases, ...disk.partitionNames]),
    ),
  ];
}

export function planDevice(facts: DeviceFacts): DevicePlan {
  const { name, keepsData, nodes, replication, port = NO_PORT_FINDINGS } = facts;
  const disks = diskPairOf(facts);
  const definition: DrbdDefinition = {
    name,
    ...chooseMinorAndPort(nodes.map(({ drbd }) => drbd)),
    hosts: nodes.map((node) => ({ ...node, disk: node.disk.stablePath })),
  };
  const [replicated, clone] = [`${name}-volume`, `${name}-volumes`];
  return {
    steps: [...nodes.flatMap(({ drbd }) => drbdSteps(definition, drbd)), ...diskSteps(disks, name)],
    synchronize: {
      kind: 'synchronize',
      node: disks.source.node,
      resource: name,
      device: `/dev/drbd${definition.minor}`,
      port: definition.port,
      disks: nodes.map(({ disk }) => markedDisk(disk)),
      ...(!keepsData && { isBlank: nodes.every(({ disk }) => disk.scan === 'blank') }),
    },
    losses: findDiskLosses(disks),
    notes: replication?.notes ?? [],
    warnings: [
      ...findDiskWarnings(disks),
      ...port.warnings,
      ...(replication?.warnings ?? []),
      ...nodes.flatMap(({ drbd: { node, kernelWarning } }) =>
        kernelWarning === undefined ? [] : [`${node}: ${kernelWarning}`],
      ),
    ],
    ties: promotionObjects(replicated, clone, name),
    goal: { replicated, clone, replica: { kind: 'drbd', resource: name } },
  };
}

export function volumeObject(
  { cib, name }: DeviceFacts,
  parameters: Readonly<Record<string, string>> = {},
): CrmObject {
  return primitiveObject(cib, {
    id: `${name}-volume`,
    agent: 'ocf:holdfast:volume',
    parameters: { drbd_resource: name, ...parameters },
    operations: [
      ['start', 60],
      ['stop', 100],
      ['promote', 90],
      ['demote', 90],
      ['monitor', 20, 'interval=10s', 'role=Promoted'],
      ['monitor', 20, 'interval=11s', 'role=Unpromoted'],
    ],
  });
}

function drbdSteps(definition: DrbdDefinition, drbd: DrbdFacts): readonly RecipeStep[] {
  const { node, startsAtBoot: isEnabled } = drbd;
  const { name } = definition;
  return [
    ...releaseUnitSteps('drbd.service', { node, isEnabled, isActive: false }),
    { kind: 'file', node, path: resourceFile(name), content: formatDrbdResource(definition, drbd) },
    loadDrbdStep(node, name),
  ];
}

/** DRBD reads the new file and loads its module before any disk is changed, so a failure here costs no data. */
export function loadDrbdStep(node: string, name: string): RecipeStep {
  return {
    kind: 'commands',
    node,
    title: 'load the DRBD module, validate the file, and schedule the monthly comparison',
    commands: [
      '[ -e /proc/drbd ] || modprobe drbd',
      `drbdadm dump ${name} >/dev/null`,
      // The agent attaches no disk while it has the record of a failed one, which an earlier disk may have left.
      shellLine('rm', '-f', drbdFailedDiskPath(name, '/')),
      // Nothing else reads the standby's disk before a failover. The unit may be masked, or not installed.
      'systemctl enable --quiet --now holdfast-volume-verify.timer || true',
    ],
    undo: [],
  };
}
