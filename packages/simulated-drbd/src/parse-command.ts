/** Parses the `drbdadm` and `drbdsetup` command lines that the simulation supports. */
import { fail, ok, type Result } from '@holdfast/base';
import { type Command, DRBDADM_COMMANDS, DRBDSETUP_COMMANDS } from './command.ts';
import { failure, success, unknownResource } from './results.ts';
import type { CommandResult } from './types.ts';

const OPTIONS: Partial<Record<Command['kind'], string>> = {
  primary: '--force',
  'create-md': '--force',
  connect: '--discard-my-data',
  status: '--json',
};
/** The exit code for a command that real DRBD may have, but the simulation does not. DRBD does not use this code. */
const EXIT_NOT_SIMULATED = 99;

export function parseCommand(
  args: readonly string[],
  resource: string,
): Result<Command, CommandResult> {
  const [program = '', name, target, ...extra] = args.filter((each) => !each.startsWith('-'));
  const options = args.filter((each) => each.startsWith('-') && each !== '--');
  const names = program === 'drbdadm' ? DRBDADM_COMMANDS : DRBDSETUP_COMMANDS;
  const kind = names.find((each) => each === name);
  const isKnown = kind !== undefined && options.every((each) => each === OPTIONS[kind]);
  if (!isKnown || extra.length > 0 || (target === undefined && kind !== 'status')) {
    const message = `${args.join(' ')}: not supported by the simulated DRBD; use ${program} COMMAND ${resource} with one of these commands: ${names.join(', ')}`;
    return fail(failure(EXIT_NOT_SIMULATED, message));
  }
  const command = { kind, program, hasOption: options.length > 0 };
  const error = checkTarget(command, target ?? 'all', resource);
  return error === undefined ? ok(command) : fail(error);
}

function checkTarget(
  { program, kind }: Command,
  target: string,
  resource: string,
): CommandResult | undefined {
  if (program === 'drbdadm')
    return [resource, `${resource}/0`, 'all'].includes(target)
      ? undefined
      : unknownResource(target);
  // Stopping a resource that does not exist succeeds.
  if (kind === 'down' && target !== resource && target !== 'all') return success();
  if (kind !== 'secondary' && kind !== 'resume-io')
    return [resource, 'all'].includes(target)
      ? undefined
      : failure(10, `${target}: No such resource`);
  return target === '0' || target === '/dev/drbd0'
    ? undefined
    : failure(20, `Cannot determine minor device number of device '${target}'`);
}
