/** Selects whether Holdfast's package or Pacemaker's packages provide `crm`, `crm_mon` and the related commands. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterHostAccess } from './cluster-hosts.ts';
import { runHostProgram } from './run-program.ts';

/** Packaged script that selects which package provides `crm` and the related commands. */
const COMMANDS = 'usr/lib/holdfast/commands';

/**
 * If Holdfast was installed from a package, points `crm` and the related commands to Holdfast, or back to crmsh and
 * Pacemaker.
 */
export async function switchPacemakerCommands(
  root: string,
  to: 'divert' | 'restore',
): Promise<readonly string[]> {
  const program = join(root, COMMANDS);
  if (!existsSync(program)) return [];
  const { code, stderr } = await runHostProgram(program, [to]);
  const whose = to === 'divert' ? "Holdfast's" : "Pacemaker's again";
  return [
    code === 0
      ? `crm, crm_mon and the other commands in /usr/sbin are ${whose}`
      : `${program} ${to} failed: ${stderr.trim()}`,
  ];
}

/** Gives diverted commands back on a host that has left its cluster. Returns no message if there were none. */
export async function restoreDivertedCommands(
  root: string,
  { run }: Pick<ClusterHostAccess, 'run'>,
): Promise<readonly string[]> {
  const program = join(root, COMMANDS);
  const end = await run(['sh', '-c', '[ ! -x "$0" ] || "$0" restore', program]);
  if (end.ok && end.value.code === 0)
    return end.value.stdout.toString().split('\n').filter(Boolean);
  return [`${program} restore failed: ${end.ok ? end.value.stderr.trim() : end.fault}`];
}
