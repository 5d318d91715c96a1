/** Parses the `drbdadm` and `drbdsetup` command lines that the simulation supports. */
import { fail, ok, type Result } from '@holdfast/base';
import { type Command, DRBDADM_COMMANDS, DRBDSETUP_COMMANDS } from './command.ts';
import { failure, notSimulated, peerNodeId, success, unknownResource } from './results.ts';
import type { CommandResult, DrbdConfig } from './types.ts';

const OPTIONS: Partial<Record<Command['kind'], string>> = {
  primary: '--force',
  'create-md': '--force',
  detach: '--force',
  disconnect: '--force',
  connect: '--discard-my-data',
  status: '--json',
  'net-options': '--allow-two-primaries',
};

export function parseCommand(
  args: readonly string[],
  config: DrbdConfig,
): Result<Command, CommandResult> {
  const [program = '', name, target, ...extra] = args.filter((each) => !each.startsWith('-'));
  const options = args.filter((each) => each.startsWith('-') && each !== '--');
  const names = program === 'drbdadm' ? DRBDADM_COMMANDS : DRBDSETUP_COMMANDS;
  const kind = names.find((each) => each === name);
  const isKnown =
    kind !== undefined && options.every((each) => each.replace(/=(yes|no)$/, '') === OPTIONS[kind]);
  if (
    !isKnown ||
    extra.join(' ') !== extraArgument(program, kind, config) ||
    (target === undefined && kind !== 'status')
  ) {
    const fix = `use ${program} COMMAND ${config.resource} with one of these commands: ${names.join(', ')}`;
    return fail(notSimulated(args.join(' '), fix));
  }
  const command = { kind, program, hasOption: options.some((each) => !each.endsWith('=no')) };
  const error = checkTarget(command, target ?? 'all', config);
  return error === undefined ? ok(command) : fail(error);
}

/** Returns undefined for `drbdsetup disconnect` of DRBD 8.4, which takes two addresses and is not simulated. */
function extraArgument(
  program: string,
  kind: Command['kind'],
  config: DrbdConfig,
): string | undefined {
  if (program === 'drbdadm' || kind !== 'disconnect') return '';
  return config.version === 9 ? String(peerNodeId(config)) : undefined;
}

function checkTarget(
  { program, kind }: Command,
  target: string,
  { resource, version }: DrbdConfig,
): CommandResult | undefined {
  if (program === 'drbdadm')
    return [resource, `${resource}/0`, 'all'].includes(target)
      ? undefined
      : unknownResource(target);
  // Stopping a resource that does not exist succeeds.
  if (kind === 'down' && target !== resource && target !== 'all') return success();
  const takeMinor = ['resume-io', 'detach', ...(version === 9 ? [] : ['secondary'])];
  if (!takeMinor.includes(kind))
    return [resource, 'all'].includes(target)
      ? undefined
      : failure(10, `${target}: No such resource`);
  return target === '0' || target === '/dev/drbd0'
    ? undefined
    : failure(20, `Cannot determine minor device number of device '${target}'`);
}
