/** Formats the steps of a plan for the user to review. */
import { posix } from 'node:path';
import { assertNever, shellLine } from '@holdfast/base';
import type { RecipeStep, SynchronizeStep } from '../workloads/common/plan.ts';
import { copiesFiles, copiesInBackground } from '../workloads/volume/synchronize.ts';
import { importDetails } from '../workloads/guest/import.ts';
import { hostStepEntry, type StepEntry } from '../workloads/common/host-steps.ts';

export function stepEntry(step: RecipeStep): StepEntry {
  switch (step.kind) {
    case 'commands':
    case 'file':
    case 'copy':
      return hostStepEntry(step);
    case 'verify-disk':
      return plain(`${step.node}: verify that ${step.path} has not changed since it was inspected`);
    case 'synchronize':
      return { title: synchronizeTitle(step), details: synchronizeDetails(step) };
    case 'guest':
      return {
        title: `${step.node}: move the guest ${step.domain} to the volume`,
        details: importDetails(step),
        impact: step.wasActive
          ? `STOP the guest ${step.domain} while its disks are copied.`
          : undefined,
      };
    case 'images':
      return { title: `copy images from ${step.node} to the other node`, details: step.images };
    case 'password':
      return plain(`${step.node}: set the password of the role postgres`);
    case 'secret':
      return plain(
        `store the password of ${step.resource} on both nodes, outside the cluster configuration`,
      );
    case 'configure':
      return {
        title: 'add the resources to the cluster configuration',
        details: step.objects.flatMap((object) => formatObject(object).split('\n')),
      };
    default:
      return assertNever(step);
  }
}

function plain(title: string): StepEntry {
  return { title, details: [] };
}

function synchronizeTitle(step: SynchronizeStep): string {
  if (step.onlyConnects === true) return 'connect the disks while the service is still running';
  if (copiesFiles(step))
    return `create the filesystem, and copy the existing files of ${step.node} to it`;
  return step.isBlank === true
    ? `connect the blank disks${step.mkfs === undefined ? '' : ' and create the filesystem'}`
    : `copy the disk of ${step.node} to the other node`;
}

function synchronizeDetails(step: SynchronizeStep): readonly string[] {
  const { resource, isBlank, mkfs, copies = [] } = step;
  const when = copiesInBackground(step)
    ? 'the copy continues while the service runs'
    : 'when both copies are up to date';
  const connect = `drbdadm adjust ${resource}  # on both nodes`;
  if (step.onlyConnects === true) return [connect];
  return [
    connect,
    ...(isBlank === true ? [`drbdadm new-current-uuid --clear-bitmap ${resource}/0`] : []),
    `drbdadm primary --force ${resource}`,
    ...(mkfs === undefined ? [] : [mkfs]),
    ...copies.map(
      ({ from, to }) =>
        `${shellLine('copy_files', from, posix.join('VOLUME', to))}  # and verify the copy`,
    ),
    `drbdadm secondary ${resource}  # ${when}`,
    `drbdadm down ${resource}  # on both nodes`,
  ];
}

/** Formats an object in the syntax of `crm configure`, with one line for each operation. */
function formatObject(args: readonly string[]): string {
  const quoted = args.map((arg) => {
    const [, name, value = ''] = /^([\w-]+)=(.*)$/s.exec(arg) ?? [];
    if (name === undefined || /^[\w.:/@-]+$/.test(value)) return arg;
    return `${name}="${value.replace(/[\\"]/g, '\\$&')}"`;
  });
  const startsLine = (arg: string): boolean =>
    args[0] === 'primitive' && ['params', 'meta', 'op'].includes(arg);
  return quoted.map((arg) => (startsLine(arg) ? `\\\n    ${arg}` : arg)).join(' ');
}
