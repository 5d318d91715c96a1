/** Builds the steps that copy existing files, keep the originals, and protect the empty mount point. */
import { posix } from 'node:path';
import { shellLine } from '@holdfast/base';
import { linkCommand, unlinkCommand } from '@holdfast/compose';
import type { CommandsStep } from '../../common/plan.ts';
import { DATA_FUNCTIONS } from './functions.ts';
import { isMountedOn } from './inspect.ts';
import type { DataCopy } from '../../common/application.ts';

type Place = { readonly node: string; readonly stamp: string };

export function protectStep(node: string, directory: string): CommandsStep {
  return {
    kind: 'commands',
    node,
    title: `make ${directory} unwritable while the volume is not mounted (chattr +i)`,
    commands: [DATA_FUNCTIONS, shellLine('protect', directory)],
    undo: unprotectStep(node, directory).commands,
  };
}

export function createStep(node: string, directory: string, owner: string): CommandsStep {
  return {
    kind: 'commands',
    node,
    title: `create ${directory}`,
    commands: [shellLine('mkdir', '-p', directory), shellLine('chown', owner, directory)],
    undo: [`${shellLine('rmdir', directory)} 2>/dev/null || true`],
  };
}

export function unprotectStep(node: string, directory: string): CommandsStep {
  return {
    kind: 'commands',
    node,
    title: `make the empty directory ${directory} writable again (chattr -i)`,
    commands: [DATA_FUNCTIONS, shellLine('unprotect', directory)],
    undo: [],
  };
}

/** On the standby, the link has no target, so a program cannot save files there unnoticed. */
export function linkStep(node: string, { from, to }: DataCopy, directory: string): CommandsStep {
  const target = posix.join(directory, to);
  return {
    kind: 'commands',
    node,
    title: `link ${from} to ${target}`,
    commands: [linkCommand(from, target)],
    undo: [unlinkCommand(from, target)],
  };
}

export function keptPath({ from, staysInPlace }: DataCopy, stamp: string): string {
  return staysInPlace === true ? from : `${from}.before-holdfast-${stamp}`;
}

/** A setup can be resumed at this step, after the user has run the service on the original again. */
export function keepOriginalStep(
  { node, stamp }: Place,
  copy: DataCopy,
  wasCopied: boolean,
): CommandsStep {
  const [from, kept] = [shellLine(copy.from), shellLine(keptPath(copy, stamp))];
  const checks = [`require_unused ${from}`, ...(wasCopied ? [`require_unchanged ${from}`] : [])];
  const stale = `${node}: ${kept} has the files from before the setup, but the volume may have newer ones`;
  if (copy.staysInPlace === true)
    return {
      ...{ kind: 'commands', node, title: `keep ${from}, which is no longer used` },
      commands: [DATA_FUNCTIONS, ...checks, `mark replaced ${from}`],
      undo: [DATA_FUNCTIONS, `unmark replaced ${from}`],
      keptNote: stale,
    };
  const recreate = [
    `mkdir -p ${from}`,
    `chown --reference ${kept} ${from}`,
    `chmod --reference ${kept} ${from}`,
  ];
  const restore = `mv -T ${kept} ${from}`;
  return {
    ...{ kind: 'commands', node, title: `keep the original of ${from} under another name` },
    commands: [
      DATA_FUNCTIONS,
      `if [ ! -e ${kept} ]; then`,
      ...[...checks, `mv -T ${from} ${kept}`].map((line) => `  ${line}`),
      'fi',
      ...(isMountedOn(copy) ? recreate : []),
      `sync -f ${kept}`,
    ],
    undo: [`[ ! -e ${kept} ] || ${restore}`],
    keptNote: `${stale}; to return to the old files, run ${restore}`,
  };
}

/**
 * Copies a directory to a volume that is in use. The copy gets its name only when it is verified, and a rollback deletes
 * it only if it has not changed since.
 */
export function copyToMountedStep(
  { node, stamp }: Place,
  copy: DataCopy,
  { directory, device }: { readonly directory: string; readonly device: string },
): CommandsStep {
  const path = posix.join(directory, copy.to);
  const [from, to] = [shellLine(copy.from), shellLine(path)];
  const partial = shellLine(`${path}.incomplete-${stamp}`);
  const prelude = [DATA_FUNCTIONS, shellLine('require_device', directory, device)];
  const removePartial = `rm -rf --one-file-system ${partial}`;
  return {
    ...{ kind: 'commands', node, title: `copy ${from} to ${to}, and verify the copy` },
    commands: [
      ...prelude,
      // A partial copy could fill the volume of a running service.
      shellLine('trap', removePartial, 'EXIT'),
      `copy_files ${from} ${partial}`,
      `verify_copy ${from} ${partial}`,
      `mv -T ${partial} ${to}`,
      `sync -f ${to}`,
      `mark ${stamp} ${to}`,
    ],
    undo: [
      ...prelude,
      removePartial,
      `! is_marked ${stamp} ${to} || rm -r --one-file-system ${to}`,
    ],
    keptNote: `${to} keeps the data on the volume`,
  };
}
