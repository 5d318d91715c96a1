/** Defines the commands that maintain a volume while its service runs. */
import { hostname } from 'node:os';
import { defineShellCommand, type ShellCommand, JSON_OPTION } from '../../core/level.ts';
import type { CrmShell, ShellExitCode } from '../../core/shell.ts';
import type { NodePair } from '../../change/nodes.ts';
import { PLAN_OPTIONS } from '../setup/options.ts';
import { withChangeReport, withoutGlobalJson, reportUsageError } from '../../core/change-report.ts';
import type { ChangeOptions } from '../../change/run.ts';
import type { Planner } from '../../change/plan.ts';

export const RESOURCE = {
  name: 'RESOURCE',
  kind: 'text',
  help: 'the resource name in drbd.conf',
} as const;

const NODE = { name: 'NODE', kind: 'node' } as const;
const [, YES, DRY_RUN] = PLAN_OPTIONS;
const CONSENT_OPTIONS = [
  { ...YES, help: 'apply the plan without a prompt' },
  DRY_RUN,
  JSON_OPTION,
] as const;
const RESYNC_OPTIONS = [
  {
    name: '--volume',
    value: { name: 'NUMBER', kind: 'number' },
    help: 'the volume, if the resource has several',
  },
  { name: '--no-wait', help: 'do not wait for the synchronization' },
] as const;

const PROCEDURE =
  'The command checks both nodes over SSH, and prints its plan before it changes anything. After an interruption, run it again on either node.';

export const VOLUME_MAINTENANCE_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'replace-disk',
    help: "Puts a new disk under one node's copy while the service runs.",
    details: `The other node must have an up-to-date copy. ${PROCEDURE}`,
    arguments: [RESOURCE],
    options: [
      { name: '--node', value: NODE, help: 'the node that gets the new disk; required' },
      {
        name: '--disk',
        value: { name: 'DISK', kind: 'text' },
        help: 'the new disk; by default, the disk that is now at the configured path',
      },
      ...RESYNC_OPTIONS,
      ...PLAN_OPTIONS,
      JSON_OPTION,
    ],
    run: async (shell, input) => {
      const { resource, node, disk } = input;
      if (node === undefined)
        return refuse(
          shell,
          input,
          `specify the node that gets the new disk: crm volume replace-disk ${resource} --node NODE`,
        );
      if (disk !== undefined && !/^\/[\w/.:@+-]+$/.test(disk))
        return refuse(
          shell,
          input,
          `--disk ${disk}: expected the path of a device, such as /dev/sdc`,
        );
      const { planDiskReplacement } =
        await import('../../workloads/volume/maintenance/replace-disk.ts');
      return maintain(shell, input, (context) => planDiskReplacement(context, { ...input, node }));
    },
  }),
  defineShellCommand({
    names: 'grow',
    help: 'Grows a volume and its filesystem while the service runs.',
    details: `The volume fills the smaller of its two disks. Enlarge both first, or use --size if they are logical volumes. ${PROCEDURE}`,
    arguments: [RESOURCE],
    options: [
      {
        name: '--size',
        value: { name: 'SIZE', kind: 'text' },
        help: 'first extend both logical volumes to this total size, such as 200G',
      },
      ...RESYNC_OPTIONS,
      ...CONSENT_OPTIONS,
    ],
    run: async (shell, input) => {
      const { parseDiskSize, planGrowth } =
        await import('../../workloads/volume/maintenance/grow.ts');
      const size = input.size === undefined ? undefined : parseDiskSize(input.size);
      if (size?.ok === false) return refuse(shell, input, size.fault);
      const sizeBytes = size?.value;
      return maintain(shell, input, (context) => planGrowth(context, { ...input, sizeBytes }));
    },
  }),
  defineShellCommand({
    names: 'verify',
    help: 'Compares the copies of a volume block by block, and optionally repairs one from the other.',
    details: `Without RESOURCE, all volumes are compared. The exit code is 1 if the copies differ or the comparison is incomplete. A repair from the standby first moves the service to that node. ${PROCEDURE}`,
    arguments: [{ ...RESOURCE, isOptional: true }],
    options: [
      {
        name: '--repair-from',
        value: NODE,
        help: "overwrite the blocks that differ with this node's data",
      },
      {
        name: '--scheduled',
        help: 'compare only the volumes for which this node is the standby, without SSH; used by holdfast-volume-verify.timer',
      },
      ...CONSENT_OPTIONS,
    ],
    run: async (shell, input) => {
      const { resource, repairFrom, scheduled } = input;
      const { planVolumeRepair, verifyOnSchedule, verifyVolumes } =
        await import('../../workloads/volume/maintenance/verify.ts');
      if (repairFrom !== undefined)
        return resource === undefined || scheduled
          ? refuse(
              shell,
              input,
              '--repair-from needs a RESOURCE, and cannot be used with --scheduled',
            )
          : maintain(shell, input, (context) =>
              planVolumeRepair(context, { ...input, resource, repairFrom }),
            );
      if (scheduled && (shell.cibFile !== undefined || shell.options.root !== '/'))
        return refuse(
          shell,
          input,
          '--scheduled acts on this host, so it cannot be used with --root or with a copy of the configuration',
        );
      const { THIS_HOST: access } = await import('../../host/cluster-hosts.ts');
      const node = { name: hostname(), address: '', isLocal: true, access };
      return withChangeReport(shell, withoutGlobalJson(shell, input), (inner) =>
        scheduled
          ? verifyOnSchedule(inner, node, input)
          : withNodes(inner, (nodes) => verifyVolumes(inner, nodes, input)),
      );
    },
  }),
];

function refuse(shell: CrmShell, options: ChangeOptions, text: string): Promise<ShellExitCode> {
  return reportUsageError(shell, withoutGlobalJson(shell, options), text);
}

async function withNodes(
  shell: CrmShell,
  act: (nodes: NodePair) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const { withRecipeNodes } = await import('../../change/nodes.ts');
  return withRecipeNodes(shell, (nodes) => {
    shell.io.out(`Checking ${nodes.map(({ name }) => name).join(' and ')} …\n`);
    return act(nodes);
  });
}

async function maintain(
  shell: CrmShell,
  options: ChangeOptions,
  planner: Planner,
): Promise<ShellExitCode> {
  const { runChange } = await import('../../change/run.ts');
  return runChange(shell, withoutGlobalJson(shell, options), planner, withNodes);
}
