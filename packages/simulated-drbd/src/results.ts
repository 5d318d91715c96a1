/** The exit codes and error messages of the commands, in the wording of drbd-utils for DRBD 8.4. */
import type { Command } from './command.ts';
import type { CommandResult, DrbdConfig } from './types.ts';

export function success(stdout = ''): CommandResult {
  return { code: 0, stdout, stderr: '' };
}

export function failure(code: number, message: string): CommandResult {
  return { code, stdout: '', stderr: `${message}\n` };
}

const REFUSALS = {
  'two-primaries': [11, 'State change failed: (-1) Multiple primaries not allowed by config'],
  'no-current-data': [17, 'State change failed: (-2) Need access to UpToDate data'],
  'peer-not-outdated': [
    11,
    'State change failed: (-7) Refusing to be Primary while peer is not outdated',
  ],
  'held-open': [11, 'State change failed: (-12) Device is held open by someone'],
  connected: [10, 'Failure: (102) Local address(port) already in use.'],
  'discard-on-primary': [10, 'Failure: (123) --discard-my-data not allowed when primary.'],
  down: [
    10,
    'Failure: (127) Device minor not allocated\nadditional info from kernel:\nunknown minor',
  ],
  'no-resource': [
    10,
    'Failure: (158) Unknown resource\nadditional info from kernel:\nunknown resource',
  ],
  'no-connection': [
    10,
    'Failure: (162) Invalid configuration request\nadditional info from kernel:\nunknown connection',
  ],
} as const;

type Refusal = keyof typeof REFUSALS;

/** Returns the error of a command that the kernel refuses. `drbdadm` adds a line about the program that it called. */
export function refusal(config: DrbdConfig, command: Command, reason: Refusal): CommandResult {
  const [code, message] = REFUSALS[reason];
  const object = /connect|down/.test(command.kind) ? config.resource : '0';
  const lines = [`${reason === 'no-connection' ? '??' : object}: ${message}`];
  if (command.kind === 'down') lines.push('additional info from kernel:', 'failed to demote');
  if (command.program === 'drbdadm')
    lines.push(
      `Command 'drbdsetup-84 ${command.kind} ${object}' terminated with exit code ${code}`,
    );
  return failure(code, lines.join('\n'));
}

export function notUp(config: DrbdConfig, command: Command): CommandResult {
  if (command.kind === 'disconnect') return refusal(config, command, 'no-connection');
  return refusal(config, command, command.kind === 'connect' ? 'no-resource' : 'down');
}

export function noMetadata(): CommandResult {
  return failure(1, 'No valid meta data found');
}

export function alreadyUp(code: number): CommandResult {
  return failure(code, "Device '0' is configured!");
}

export function unknownResource(name: string): CommandResult {
  return failure(1, `'${name}' not defined in your config (for this host).`);
}
