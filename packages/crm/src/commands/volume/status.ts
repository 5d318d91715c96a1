/** `crm volume status`: compares the copies of each replicated disk. */
import {
  type DrbdCopy,
  type DrbdPairState,
  drbdUnsyncedBytes,
  judgeDrbdPair,
} from '@holdfast/drbd';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { askVolumeCopies } from './copies.ts';
import { describeVolumeCopy, describeVolumeState } from './text.ts';

type Volume = {
  readonly name: string;
  readonly state: DrbdPairState;
  readonly copies: readonly DrbdCopy[];
};

export async function showVolumeStatus(
  shell: CrmShell,
  resource: string | undefined,
  isJson: boolean,
): Promise<ShellExitCode> {
  const asked = await askVolumeCopies(shell, resource);
  if (!asked.ok) return reportShellError(shell, asked.fault);
  const { copies, faults } = asked.value;
  const names = [...new Set(copies.map((copy) => copy.resource.name))].sort();
  const volumes = names.map((name) => {
    const own = copies.filter((copy) => copy.resource.name === name);
    return { name, state: judgeCopies(own), copies: own };
  });
  if (isJson)
    shell.io.out(`${JSON.stringify({ volumes: volumes.map(toJson), faults }, undefined, 2)}\n`);
  else for (const volume of volumes) shell.io.out(describeVolume(volume));
  for (const fault of faults) reportShellError(shell, fault);
  const isWell = volumes.every(({ state }) => state.kind === 'connected') && faults.length === 0;
  return isWell ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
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

function describeVolume({ name, state, copies }: Volume): string {
  const nodes = copies.map(({ node }) => node).join('|');
  const help =
    state.kind === 'diverged'
      ? `  Choose the node whose data to keep: crm volume resolve ${name} --keep ${nodes}\n`
      : '';
  return `${name}: ${describeVolumeState(state)}\n${copies.map(describeVolumeCopy).join('')}${help}`;
}

function toJson({ name, state, copies }: Volume): object {
  return {
    name,
    state: state.kind,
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
