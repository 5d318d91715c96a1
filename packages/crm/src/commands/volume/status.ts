/** `crm volume status`: compares the copies of each replicated disk. */
import { ok, type Result } from '@holdfast/base';
import {
  describeDrbdProgress,
  type DrbdCopy,
  type DrbdCopyProblem,
  type DrbdObservedCopy,
  type DrbdPairState,
  drbdUnsyncedBytes,
  findDrbdCopyProblems,
  isDrbdVerifying,
  judgeDrbdPair,
} from '@holdfast/drbd';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { askVolumeCopies, drbdHostOf, onVolumeNode } from '../../workloads/volume/copies.ts';
import {
  needsObservation,
  type ObservationClock,
  observeCopy,
} from '../../workloads/volume/observation.ts';
import {
  describeVolumeCopy,
  describeVolumeProblem,
  describeVolumeState,
} from '../../workloads/volume/text.ts';

type Volume = {
  readonly name: string;
  readonly state: DrbdPairState;
  readonly copies: readonly DrbdCopy[];
  readonly problems: readonly DrbdCopyProblem[];
};

export async function showVolumeStatus(
  shell: CrmShell,
  resource: string | undefined,
  isJson: boolean,
  clock?: ObservationClock,
): Promise<ShellExitCode> {
  const asked = await askVolumeCopies(shell, resource);
  if (!asked.ok) return reportShellError(shell, asked.fault);
  const { copies, errors } = await observeCopies(shell, asked.value.copies, clock);
  const faults = [...asked.value.faults, ...errors];
  const names = [...new Set(copies.map((copy) => copy.resource.name))].sort();
  const volumes = names.map((name) => {
    const own = copies.filter((copy) => copy.resource.name === name);
    return { name, state: judgeCopies(own), copies: own, problems: findDrbdCopyProblems(own) };
  });
  if (isJson)
    shell.io.out(`${JSON.stringify({ volumes: volumes.map(toJson), faults }, undefined, 2)}\n`);
  else for (const volume of volumes) shell.io.out(describeVolume(volume));
  for (const fault of faults) reportShellError(shell, fault);
  const isWell = volumes.every(({ problems }) => problems.length === 0) && faults.length === 0;
  return isWell ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** Uses one connection for each node. A node that stops responding counts as unreachable. */
async function observeCopies(
  shell: CrmShell,
  copies: readonly DrbdCopy[],
  clock: ObservationClock | undefined,
): Promise<{ readonly copies: readonly DrbdObservedCopy[]; readonly errors: readonly string[] }> {
  const observe = async (node: string): Promise<Result<readonly DrbdObservedCopy[], string>> => {
    const own = copies.filter((copy) => copy.node === node);
    if (!own.some(needsObservation)) return ok(own);
    return onVolumeNode(shell, node, async (access) => {
      const observed: DrbdObservedCopy[] = [];
      for (const copy of own) {
        const result = needsObservation(copy)
          ? await observeCopy(drbdHostOf(access), copy, clock)
          : ok(copy);
        if (!result.ok) return result;
        observed.push(result.value);
      }
      return ok(observed);
    });
  };
  const results = await Promise.all([...new Set(copies.map(({ node }) => node))].map(observe));
  return {
    copies: results.flatMap((each) => (each.ok ? each.value : [])),
    errors: results.flatMap((each) => (each.ok ? [] : [each.fault])),
  };
}

/** Returns the state of the copies. With more than two, returns the state of the first pair that is not connected. */
function judgeCopies(copies: readonly DrbdCopy[]): DrbdPairState {
  const [first] = copies;
  if (first === undefined || copies.length < first.resource.hosts.length)
    return { kind: 'unknown' };
  const pairs = copies.flatMap((one, at) =>
    copies.slice(at + 1).map((other) => judgeDrbdPair(one, other)),
  );
  return pairs.find(({ kind }) => kind !== 'connected') ?? { kind: 'connected' };
}

function describeVolume({ name, state, copies, problems }: Volume): string {
  const help =
    state.kind === 'diverged'
      ? `  Choose the node whose data to keep, and lose the other's changes: ${resolveCommand(name, copies)}\n`
      : '';
  return [
    `${name}: ${problems.length === 0 ? 'replicated' : describeVolumeState(state)}\n`,
    ...copies.map(describeVolumeCopy),
    // The lines above already show which copies are down or disconnected.
    ...problems
      .filter(({ kind }) => kind !== 'disconnected' && kind !== 'down')
      .map(describeVolumeProblem),
    describeVerification(copies),
    state.kind === 'connected' &&
    copies.filter(({ status }) => status?.role === 'Primary').length > 1
      ? '  Two nodes are primary, which is normal during a live migration\n'
      : '',
    help,
    describeReconnection(name, state, problems),
  ].join('');
}

function resolveCommand(name: string, copies: readonly DrbdCopy[]): string {
  return `crm volume resolve ${name} --keep ${copies.map(({ node }) => node).join('|')}`;
}

/** DRBD does not leave the state StandAlone by itself. */
function describeReconnection(
  name: string,
  { kind }: DrbdPairState,
  problems: Volume['problems'],
): string {
  const isSafe = kind === 'equal' || kind === 'ahead';
  return isSafe && problems.some(({ state }) => state === 'StandAlone')
    ? `  To connect the copies, run drbdadm adjust ${name} on both nodes. If their secrets differ, run crm volume secure ${name}\n`
    : '';
}

function describeVerification(copies: readonly DrbdCopy[]): string {
  const status = copies.flatMap((copy) => copy.status ?? []).find(isDrbdVerifying);
  if (status === undefined) return '';
  const [progress] = status.peers.flatMap(({ volumes }) =>
    volumes.flatMap((each) => each.progress ?? []),
  );
  return `  A verification is running${describeDrbdProgress(progress)}\n`;
}

function toJson({ name, state, copies, problems }: Volume): object {
  return {
    name,
    state: state.kind,
    inSync: problems.length === 0,
    problems: problems.map((problem) =>
      state.kind === 'diverged' && problem.kind === 'disconnected'
        ? {
            ...problem,
            fix: `choose the node whose data to keep, and lose the other's changes: ${resolveCommand(name, copies)}`,
          }
        : problem,
    ),
    copies: copies.map((copy) => ({
      node: copy.node,
      role: copy.status?.role ?? 'Down',
      disks: copy.status?.volumes ?? [],
      peers: copy.status?.peers ?? [],
      outOfSyncBytes: drbdUnsyncedBytes(copy),
      primaryAlone: copy.aloneTimes,
    })),
  };
}
