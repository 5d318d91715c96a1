/** Reads the state of this node's DRBD volumes for the metrics, because the web process may not run programs. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { formatAgentName } from '@holdfast/base';
import { type Configuration, configuredVolumes, everyResource } from '@holdfast/cib';
import {
  type DrbdCommandEnd,
  type DrbdGenerationsByResource,
  type DrbdHost,
  readDrbdGenerations,
  readDrbdVolumeFacts,
} from '@holdfast/drbd';
import type { DrbdVolumeFacts, NodeDevices, ResourceWarningRecord } from '@holdfast/ipc';

const COMMAND_MS_MAX = 2000;
/** One reading on one node cannot show a stall, or differences that only the peer has recorded. */
const REPORTED: ReadonlySet<string> = new Set(['disk-stalled', 'peer-stalled', 'copies-differ']);

export const localDrbdHost: DrbdHost = {
  run: ([program = '', ...args]) =>
    new Promise<DrbdCommandEnd>((resolve) => {
      const env = { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
      const options = { env, timeout: COMMAND_MS_MAX, killSignal: 'SIGKILL' } as const;
      execFile(program, args, options, (error, stdout, stderr) => {
        const code = error === null ? 0 : error.code;
        resolve({ code: typeof code === 'number' ? code : undefined, stdout, stderr });
      });
      // execFile throws for some errors, such as a lack of memory.
    }).catch(() => ({ code: undefined, stdout: '', stderr: '' })),
};

export async function readDrbdFacts({ resources }: Configuration): Promise<NodeDevices['drbd']> {
  // Both DRBD 8.4 and 9 create this file when their module is loaded.
  const isUsed =
    existsSync('/proc/drbd') ||
    [...everyResource(resources)].some(
      (each) => each.kind === 'primitive' && formatAgentName(each.agent) === 'ocf:holdfast:volume',
    );
  return isUsed ? ((await readDrbdVolumeFacts(localDrbdHost)) ?? null) : [];
}

/** Applies the warnings of all members to `isInSync`. */
export function withReportedProblems(
  volumes: readonly DrbdVolumeFacts[],
  configuration: Configuration,
  warnings: readonly ResourceWarningRecord[],
): readonly DrbdVolumeFacts[] {
  const ids = warnings
    .filter(({ code }) => REPORTED.has(code))
    .map(({ resource }) => resource.replace(/:\d+$/, ''));
  const names = configuredVolumes(configuration)
    .filter(({ primitive }) => ids.includes(primitive))
    .map(({ name }) => name);
  return volumes.map((each) =>
    names.includes(each.resource) ? { ...each, isInSync: false } : each,
  );
}

export function readLocalDrbdGenerations(
  names: readonly string[],
): Promise<DrbdGenerationsByResource> {
  return readDrbdGenerations(localDrbdHost, names);
}
