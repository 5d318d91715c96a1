/** Reads the state of this node's DRBD volumes for the metrics, because the web process may not run programs. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { formatAgentName } from '@holdfast/base';
import { type Configuration, everyResource } from '@holdfast/cib';
import {
  type DrbdGenerationsByResource,
  type DrbdHost,
  readDrbdGenerations,
  readDrbdVolumeFacts,
} from '@holdfast/drbd';
import type { NodeDevices } from '@holdfast/ipc';

const COMMAND_MS_MAX = 2000;

const host: DrbdHost = {
  run: ([program = '', ...args]) =>
    new Promise((resolve) => {
      const env = { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
      const options = { env, timeout: COMMAND_MS_MAX, killSignal: 'SIGKILL' } as const;
      execFile(program, args, options, (error, stdout, stderr) => {
        const code = error === null ? 0 : error.code;
        resolve({ code: typeof code === 'number' ? code : undefined, stdout, stderr });
      });
    }),
};

export async function readDrbdFacts({ resources }: Configuration): Promise<NodeDevices['drbd']> {
  // Both DRBD 8.4 and 9 create this file when their module is loaded.
  const isUsed =
    existsSync('/proc/drbd') ||
    [...everyResource(resources)].some(
      (each) => each.kind === 'primitive' && formatAgentName(each.agent) === 'ocf:holdfast:volume',
    );
  return isUsed ? ((await readDrbdVolumeFacts(host)) ?? null) : [];
}

export function readLocalDrbdGenerations(
  names: readonly string[],
): Promise<DrbdGenerationsByResource> {
  return readDrbdGenerations(host, names);
}
