/**
 * Plans the repair of blocks that differ. In each pair, the copy that is kept comes first.
 *
 * Only a secondary is overwritten, because a mounted filesystem caches blocks and must not see them change.
 */
import { fail, ok, quoteShellWord, type Result, shellLine } from '@holdfast/base';
import type { CrmShell } from '../../../core/shell.ts';
import { probeNode } from '../../../change/nodes.ts';
import { formatVolumeBytes } from '../text.ts';
import { moveStep, readInstance } from './cluster.ts';
import { findComparisonObstacle } from './compare.ts';
import { type CopyPair, findMigrationObstacle, isPrimary } from './pair.ts';
import { differingBytes, followResync, problemsOf } from './resync.ts';
import type { ChangeStep, PlanOutcome, ChangePlan } from '../../../change/plan.ts';
import { commandsStep, guarded, volumeChange } from './steps.ts';

/**
 * - `marked`: DRBD 9.0.29 and later can copy the marked blocks while they are connected.
 * - `reconnect`: DRBD 8.4 copies them from the primary after a reconnection. A secondary that disconnects on request
 *   marks itself as outdated, so the primary neither suspends I/O nor calls the fence-peer handler.
 * - `full`: in every other case, the whole disk is copied.
 */
type Method = 'marked' | 'reconnect' | 'full';

export function pairDifferingBytes(pair: CopyPair, volume?: number): number {
  return Math.max(...pair.map((copy) => differingBytes(copy, volume)));
}

/** Returns the rest of an interrupted repair, or undefined if the state is not that of one. */
export function planRemainingRepair(shell: CrmShell, pair: CopyPair): ChangePlan | undefined {
  const [source, target] = pair;
  const problems = problemsOf(target);
  const isTarget = problems.every(
    ({ kind, peer }) => kind === 'resynchronizing' && peer === undefined,
  );
  if (problems.length > 0 && isTarget) return repairPlan(shell, pair, []);
  const states = [...new Set(problems.map(({ state }) => state))].join();
  if (!isPrimary(source) || states !== 'StandAlone,Outdated') return undefined;
  const connect = shellLine('drbdadm', 'connect', target.resource.name);
  return repairPlan(shell, pair, [commandsStep(shell, target, 'reconnect the copy', [connect])]);
}

export async function planRepair(shell: CrmShell, pair: CopyPair): Promise<PlanOutcome> {
  const [source, target] = pair;
  const [from, to] = [source.node.name, target.node.name];
  const obstacle = findMigrationObstacle(pair) ?? findComparisonObstacle(source);
  if (obstacle !== undefined) return fail([obstacle]);
  const method = await chooseMethod(pair);
  if (!method.ok) return fail([method.fault]);
  const overwrite = overwriteStep(shell, pair, method.value);
  const warnings =
    method.value === 'full'
      ? [`DRBD has to copy the whole disk, and the copy on ${to} is unusable until it has finished`]
      : [];
  if (!isPrimary(target)) return ok({ ...repairPlan(shell, pair, [overwrite]), warnings });
  const instance = await readInstance(shell, source);
  if (!instance.ok) return fail([instance.fault]);
  if (instance.value?.isAvailable !== true)
    return fail([
      `${source.resource.name} is in use on ${to}, and the cluster cannot move it to ${from}; end any standby or maintenance mode, or demote it yourself`,
    ]);
  const move = guarded(moveStep(shell, source, instance.value), pair, ([now]) =>
    findComparisonObstacle(now),
  );
  const outage = `the service is interrupted while it moves to ${from}; it has used the damaged copy, so check its data afterward`;
  return ok({ ...repairPlan(shell, pair, [move, overwrite]), warnings: [...warnings, outage] });
}

export function repairPlan(
  shell: CrmShell,
  [source]: CopyPair,
  steps: readonly ChangeStep[],
): ChangePlan {
  return {
    change: volumeChange('verify', source.resource.name, ['--repair-from', source.node.name]),
    isRepair: true,
    steps,
    wait: () => followResync(shell, source),
  };
}

async function chooseMethod(pair: CopyPair): Promise<Result<Method, string>> {
  const output = await probeNode(pair[1].node, "sed -n 's/^version: /version=/p' /proc/drbd");
  if (!output.ok) return output;
  const version = output.value.first('version');
  if (version.localeCompare('9.0.29', 'en', { numeric: true }) >= 0) return ok('marked');
  return ok(version.startsWith('8.') && pair.some(isPrimary) ? 'reconnect' : 'full');
}

function overwriteStep(shell: CrmShell, pair: CopyPair, method: Method): ChangeStep {
  const [source, target] = pair;
  const { name, volumes } = target.resource;
  const word = quoteShellWord(name);
  const options = method === 'marked' ? ['--reset-bitmap=no'] : [];
  const commands =
    method === 'reconnect'
      ? [`drbdadm disconnect ${word}`, `drbdadm connect ${word}`]
      : volumes
          .filter(({ volume }) => pairDifferingBytes(pair, volume) > 0)
          .map(({ volume }) => shellLine('drbdadm', 'invalidate', ...options, `${name}/${volume}`));
  const title = `overwrite ${formatVolumeBytes(pairDifferingBytes(pair))} with the data of ${source.node.name}`;
  const step = {
    ...commandsStep(shell, target, title, [
      `drbdadm role ${word} | grep -q ^Secondary`,
      ...commands,
    ]),
    impact: `OVERWRITE the copy of ${name} on ${target.node.name} where it differs from that on ${source.node.name}.`,
  };
  return guarded(step, pair, (now) => findOverwriteObstacle(now, method));
}

function findOverwriteObstacle(pair: CopyPair, method: Method): string | undefined {
  const [source, target] = pair;
  const { name } = source.resource;
  if (isPrimary(target) || (method === 'reconnect' && !isPrimary(source)))
    return `the primary of ${name} has changed since the plan was made, so nothing was overwritten`;
  const cleared = `DRBD has resynchronized ${name} since the plan was made, possibly from ${target.node.name}; see dmesg`;
  return findComparisonObstacle(source) ?? (pairDifferingBytes(pair) > 0 ? undefined : cleared);
}
