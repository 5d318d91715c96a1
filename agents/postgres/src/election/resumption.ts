/** The facts that decide whether a node may be promoted after it has booted without its peer. */
import { type NodeResumption, readNodeResumption, readResumePolicy } from '@holdfast/agent';
import { notePostgresMark, postgresMarks, readPostgresAlone } from '../data/marks.ts';
import { readPostgresMemory, rememberPostgres } from '../memory.ts';
import { havePostgresCommitsWaited } from '../replication/mode.ts';
import type { PostgresWorld } from '../world.ts';
import { postgresRoleAttribute } from './election.ts';

/**
 * What a node knows about its data, but the record does not show. Unlike the memory, it survives a reboot.
 *
 * - `behind`: this standby has missed commits, and has not streamed since.
 * - `led-alone`: this node was the primary after it had started alone, and has not seen its peer since.
 */
export type PostgresPast = 'behind' | 'led-alone';

export function notePostgresPast(
  world: PostgresWorld,
  past: PostgresPast | undefined,
): Promise<void> {
  return notePostgresMark(world, 'past', past);
}

/** Returns the ground on which this node has resumed, unless that ground does not extend to its database. */
export async function readPostgresResumption(
  world: PostgresWorld,
): Promise<NodeResumption | undefined> {
  const resumption = await readNodeResumption(world);
  if (resumption === undefined || resumption === 'forced') return resumption;
  const past = await world.files.read(postgresMarks(world).past);
  const isTrusted = resumption === 'current' ? past !== 'behind' : past === 'led-alone';
  return isTrusted ? resumption : undefined;
}

/**
 * With `resume-policy=always`, two nodes count as complete although the record says otherwise: one that was forced to
 * start, and the only primary, whose record can be replaced with that of a returning peer.
 */
export async function overridesPostgresRecord(world: PostgresWorld): Promise<boolean> {
  if ((await readResumePolicy(world)) !== 'always') return false;
  if ((await readNodeResumption(world)) === 'forced') return true;
  const roles = await world.attributes.getAll(postgresRoleAttribute(world));
  const primaries = [...roles].filter(([, role]) => role.startsWith('primary '));
  return primaries.length === 1 && primaries[0]?.[0] === world.node;
}

/** Must be called before a promotion changes the marks. */
export async function notePossiblePostgresLoss(world: PostgresWorld): Promise<void> {
  const { isCurrent } = await readPostgresMemory(world);
  if (isCurrent === true) return;
  const resumption = await readNodeResumption(world);
  if (resumption === undefined) return;
  const wasAsynchronousStandby =
    !(await havePostgresCommitsWaited(world)) && (await readPostgresAlone(world)) === undefined;
  await rememberPostgres(world, {
    mayLackCommits: resumption === 'forced' || wasAsynchronousStandby,
  });
}

/** The warning lasts until the peer returns, which then reports any commits that were lost. */
export async function warnOfPossiblePostgresLoss(world: PostgresWorld): Promise<void> {
  if ((await readPostgresMemory(world)).mayLackCommits !== true) return;
  if ((await readNodeResumption(world)) === undefined)
    await rememberPostgres(world, { mayLackCommits: undefined });
  else
    world.warn(
      'possible-loss',
      `${world.node} was promoted after it booted alone, and may lack commits that exist only on its peer; start the peer to find out`,
    );
}
