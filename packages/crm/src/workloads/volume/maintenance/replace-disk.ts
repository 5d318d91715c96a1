/**
 * Plans `crm volume replace-disk`. The copies stay connected throughout, so the fence-peer handler is not called. In
 * each pair, the copy that gets the new disk comes first.
 */
import { fail, ok, quoteShellWord, type Result, shellLine } from '@holdfast/base';
import {
  drbdFailedDiskPath,
  type DrbdFailedDisk,
  setDrbdDiskPath,
  removeMetadataCommands,
} from '@holdfast/drbd';
import type { ChangeIdentity } from '@holdfast/crm-status';
import type { CrmShell } from '../../../core/shell.ts';
import { diskSteps, findDiskLosses, findWarningsOfDisk, markedDisk } from '../disk-plan.ts';
import { readResourceFile } from '../resource-file.ts';
import { cleanupStep, type Instance, moveStep, readInstance } from './cluster.ts';
import { inspectNewDisk, type NewDisk } from './new-disk.ts';
import {
  type Copy,
  type CopyPair,
  isPrimary,
  onBothCopies,
  readPair,
  selectVolume,
  volumeStatus,
} from './pair.ts';
import {
  findInitialObstacle,
  findReplacementObstacle,
  hasDisk,
  isConnected,
} from './replace-checks.ts';
import { followResync } from './resync.ts';
import { type ChangeStep, type PlanOutcome, optionWords } from '../../../change/plan.ts';
import { commandsStep, guarded, volumeChange } from './steps.ts';
import { hostStep, type StepPlace } from '../../common/host-steps.ts';
import { VERIFY_DISK, verifyDiskUnchanged } from '../disk.ts';

type ReplaceRequest = {
  readonly resource: string;
  readonly node: string;
  readonly disk: string | undefined;
  readonly volume: number | undefined;
  readonly noWait: boolean;
};

type Replacement = StepPlace & {
  readonly change: ChangeIdentity;
  readonly pair: CopyPair;
  readonly volume: number;
  readonly noWait: boolean;
};

export async function planDiskReplacement(
  { shell, nodes }: StepPlace,
  request: ReplaceRequest,
): Promise<PlanOutcome> {
  const read = await readPair(nodes, request.resource, request.node);
  if (!read.ok) return fail([read.fault]);
  const pair = read.value;
  const selected = selectVolume(pair[0], request.volume);
  if (!selected.ok) return fail([selected.fault]);
  const { volume } = selected.value;
  const obstacle = await findInitialObstacle(pair, volume);
  if (obstacle !== undefined) return fail([obstacle]);
  const path = request.disk ?? selected.value.disk;
  const wanted = { path, hasDisk: hasDisk(pair[0], volume) };
  const disk = await inspectNewDisk(shell, pair, selected.value, wanted);
  if (!disk.ok) return disk;
  const options = {
    '--node': pair[0].node.name,
    '--disk': request.disk,
    '--volume': request.volume,
  };
  const change = volumeChange('replace-disk', request.resource, optionWords(options));
  const replacement = { shell, nodes, change, pair, volume, noWait: request.noWait };
  if (disk.value !== undefined) return planNewDisk(replacement, disk.value);
  shell.io.out(`${pair[0].node.name} already uses ${path}; --disk names another disk.\n`);
  return ok({ change, steps: [], wait: () => followResync(shell, pair[1], replacement) });
}

async function planNewDisk(replacement: Replacement, disk: NewDisk): Promise<PlanOutcome> {
  const { shell, change, pair } = replacement;
  const [copy, source] = pair;
  const files = await fileSteps(replacement, disk.target.stablePath);
  if (!files.ok) return fail([files.fault]);
  const instance = await readInstance(shell, copy);
  if (!instance.ok) return fail([instance.fault]);
  // A copy that the cluster regards as stopped must be started by the cluster.
  const stopped =
    copy.status === undefined && instance.value?.isRunning === false ? instance.value : undefined;
  const move = await handoverSteps(replacement);
  if (!move.ok) return fail([move.fault]);
  const later = `The disk is prepared, and will be synchronized when the cluster starts it on ${copy.node.name}; see crm status`;
  return ok({
    change,
    isRepair: true,
    steps: [...move.value, ...replacementSteps(replacement, disk, files.value, stopped)],
    losses: disk.isPrepared ? [] : findDiskLosses({ ...disk, keepsData: true }),
    warnings: [...findWarningsOfDisk(disk.target), ...findWarnings(replacement)],
    wait: async () =>
      stopped?.isAvailable === false ? ok(later) : followResync(shell, source, replacement),
  });
}

/** The cluster demotes a primary without a disk, so the other node must first show that it can run the service. */
async function handoverSteps({
  shell,
  pair: [copy, source],
  volume,
}: Replacement): Promise<Result<readonly ChangeStep[], string>> {
  if (!isPrimary(copy) || !hasDisk(copy, volume)) return ok([]);
  const instance = await readInstance(shell, source);
  if (!instance.ok) return instance;
  if (instance.value === undefined) return ok([]);
  return instance.value.isAvailable
    ? ok([moveStep(shell, source, instance.value)])
    : fail(
        `the service must first move to ${source.node.name}; end any standby or maintenance mode`,
      );
}

/** The agent would otherwise try to attach a disk that appears, and take DRBD down again when it finds no metadata. */
function reserveStep(shell: CrmShell, copy: Copy): ChangeStep {
  const path = quoteShellWord(drbdFailedDiskPath(copy.resource.name));
  const record: DrbdFailedDisk = { reason: 'it is being replaced', isSuperseded: true };
  const write = `${shellLine('echo', JSON.stringify(record))} >${path}`;
  return commandsStep(shell, copy, 'keep the cluster from attaching the disk', [
    `[ ! -e ${path} ] || ${write}`,
  ]);
}

async function fileSteps(
  { shell, nodes, pair, volume }: Replacement,
  disk: string,
): Promise<Result<readonly ChangeStep[], string>> {
  const { name: resource, host, volumes } = pair[0].resource;
  const isConfigured = volumes.some((each) => each.volume === volume && each.disk === disk);
  const edit = async ({
    node,
  }: Copy): Promise<Result<{ path: string; content: string } | undefined, string>> => {
    const file = await readResourceFile(node, resource);
    if (!file.ok) return file;
    const { path, text } = file.value;
    const edited = setDrbdDiskPath(text, { resource, host, volume }, disk);
    if (!edited.ok)
      return isConfigured
        ? ok(undefined)
        : fail(
            `${node.name}: ${path}: ${edited.fault}; set the disk to ${disk} on both nodes yourself, and run the command again`,
          );
    return ok(edited.value === text ? undefined : { path, content: edited.value });
  };
  const stepOf = (copy: Copy, path: string): ChangeStep => ({
    ...commandsStep(shell, copy, `set the disk of ${host} to ${disk} in ${path}`, []),
    // The file may have been edited while the user read the plan.
    run: async () => {
      const file = await edit(copy);
      if (!file.ok || file.value === undefined) return file;
      const step = { kind: 'file', node: copy.node.name, ...file.value } as const;
      return hostStep({ shell, nodes }, step).run();
    },
  });
  const files = await onBothCopies(pair, edit);
  if (!files.ok) return files;
  return ok(
    pair.flatMap((copy, index) => {
      const file = files.value[index];
      return file === undefined ? [] : [stepOf(copy, file.path)];
    }),
  );
}

/**
 * The disk is erased, initialized and attached in one step, which finishes even if crm is interrupted. Old metadata
 * is removed before the configuration names the disk, because a reboot would otherwise attach unrelated data.
 */
function replacementSteps(
  replacement: Replacement,
  disk: NewDisk,
  files: readonly ChangeStep[],
  stopped: Instance | undefined,
): readonly ChangeStep[] {
  const { shell, pair, volume } = replacement;
  const [copy] = pair;
  const { name } = copy.resource;
  const { target } = disk;
  const object = quoteShellWord(`${name}/${volume}`);
  const findObstacle = (now: CopyPair): string | undefined => findReplacementObstacle(now, volume);
  const before = copy.status === undefined ? [reserveStep(shell, copy)] : [];
  if (files.length > 0 && target.signatures.some(({ type }) => type === 'drbd')) {
    const commands = removeMetadataCommands(markedDisk(target));
    before.push(commandsStep(shell, copy, `remove the old metadata from ${target.path}`, commands));
  }
  if (hasDisk(copy, volume))
    before.push(commandsStep(shell, copy, 'detach the old disk', [`drbdadm detach ${object}`]));
  const attach = isConnected(copy)
    ? `drbdadm attach ${object}`
    : shellLine('drbdadm', 'adjust', name);
  const after = [
    ...(stopped === undefined ? [attach] : []),
    shellLine('rm', '-f', drbdFailedDiskPath(name)),
  ];
  const steps = diskSteps({ ...disk, keepsData: true }, object, [target]).flatMap(
    (step): readonly ChangeStep[] => {
      if (step.kind === 'verify-disk')
        return [{ ...VERIFY_DISK.text(step), run: () => verifyDiskUnchanged(copy.node, step) }];
      if (step.kind !== 'commands') return [];
      const erase = hostStep(replacement, { ...step, commands: [...step.commands, ...after] });
      return [...before, ...files, erase].map((each) => guarded(each, pair, findObstacle));
    },
  );
  return stopped === undefined ? steps : [...steps, cleanupStep(shell, copy, stopped)];
}

function findWarnings({ pair: [target, source], volume }: Replacement): readonly string[] {
  const { name } = source.node;
  return [
    ...(volumeStatus(target, volume)?.disk === 'UpToDate'
      ? [
          `${name} will have the only current copy until the new disk is synchronized; keep the old disk until then`,
        ]
      : []),
    ...(target.status === undefined && target.resource.volumes.length > 1
      ? [
          'DRBD starts only if all volumes of the resource have a disk; if it does not, replace the others with --volume',
        ]
      : []),
    ...(isPrimary(target)
      ? [
          `${target.node.name} is the primary, so the service moves to ${name}, which interrupts it briefly`,
        ]
      : []),
  ];
}
