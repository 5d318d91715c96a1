/** The exit codes and error messages of the commands, in the wording of drbd-utils for DRBD 8.4 or 9. */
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
  declined: [11, 'State change failed: (-10) State change was refused by peer node'],
  'no-verify-algorithm': [
    11,
    'State change failed: (-14) Need a verify algorithm to start online verify',
  ],
  'both-primary': [
    10,
    'Failure: (164) Can not clear allow_two_primaries as long as\nthere a primaries on both sides',
  ],
  attached: [10, 'Failure: (124) Device is attached to a disk (use detach first)'],
  'stale-disk': [10, 'Failure: (150) Can only attach to the data we lost last (see kernel log).'],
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
  if (config.version === 9) return refusalOfDrbd9(config, command, reason);
  const [code, message] = REFUSALS[reason];
  const object = /connect|down/.test(command.kind) ? config.resource : '0';
  const lines = [`${reason === 'no-connection' ? '??' : object}: ${message}`];
  if (command.kind === 'down' && reason === 'held-open')
    lines.push('additional info from kernel:', 'failed to demote');
  if (command.program === 'drbdadm')
    lines.push(
      `Command 'drbdsetup-84 ${command.kind} ${object}' terminated with exit code ${code}`,
    );
  return failure(code, lines.join('\n'));
}

export function peerNodeId({ local, peer }: DrbdConfig): number {
  return local.name < peer.name ? 1 : 0;
}

function refusalOfDrbd9(
  config: DrbdConfig,
  { kind, program }: Command,
  reason: Refusal,
): CommandResult {
  const { resource, peer } = config;
  const id = peerNodeId(config);
  const [code, shared] = REFUSALS[reason];
  const message =
    reason === 'connected'
      ? 'Failure: (125) Device has a net-config (use disconnect first)'
      : shared;
  const lines = [`${resource}: ${message}`];
  if (reason === 'declined')
    lines.push(
      'additional info from kernel:',
      `Declined by peer ${peer.name} (id: ${id}), see the kernel log there`,
    );
  const object = [
    resource,
    ...(/connect|verify/.test(kind) ? [id] : []),
    ...(kind === 'verify' ? [0] : []),
  ];
  if (program === 'drbdadm')
    lines.push(`Command 'drbdsetup ${kind} ${object.join(' ')}' terminated with exit code ${code}`);
  return failure(code, lines.join('\n'));
}

export function minorExists({ resource }: DrbdConfig): CommandResult {
  const lines = [
    `new-minor ${resource} 0 0: sysfs node '/sys/devices/virtual/block/drbd0' (already? still?) exists`,
    `${resource}: Failure: (161) Minor or volume exists already (delete it first)`,
    `Command 'drbdsetup new-minor ${resource} 0 0' terminated with exit code 10`,
  ];
  return failure(1, lines.join('\n'));
}

export function unreadableDisk({ version = 8, local }: DrbdConfig): CommandResult {
  const lines = [
    `pread(5,...,4096,0) in v0${version}_md_disk_to_cpu failed: Input/output error`,
    `Command 'drbdmeta 0 v0${version} ${local.disk} internal apply-al' terminated with exit code 10`,
  ];
  return failure(1, lines.join('\n'));
}

/** Returns the error for a command that real DRBD may have, but the simulation does not. DRBD does not use this code. */
export function notSimulated(command: string, fix: string): CommandResult {
  return failure(99, `${command}: not supported by the simulated DRBD; ${fix}`);
}

export function notUp(config: DrbdConfig, command: Command): CommandResult {
  if (command.kind === 'disconnect' || command.kind === 'net-options')
    return refusal(config, command, 'no-connection');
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
