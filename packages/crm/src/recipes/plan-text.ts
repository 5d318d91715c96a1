/** Formats the steps of a plan for the user to review. */
import { posix } from 'node:path';
import { assertNever, shellLine } from '@holdfast/base';
import { hideDrbdSecrets } from '@holdfast/drbd';
import type { RecipeStep, SynchronizeStep } from '../workloads/common/plan.ts';
import { DATA_FUNCTIONS } from '../workloads/volume/data/functions.ts';
import { copiesFiles, copiesInBackground } from '../workloads/volume/synchronize.ts';
import { importDetails } from '../workloads/guest/import.ts';
import { type PlanEntry, formatEntries } from '../change/plan-text.ts';

/** Returns the numbered steps from index `from` on, each with its commands or file content. */
export function formatSteps(steps: readonly RecipeStep[], from = 0): string {
  return formatEntries(steps.map(stepEntry), from);
}

export function stepEntry(step: RecipeStep): PlanEntry {
  return { title: stepTitle(step), details: stepDetails(step) };
}

export function stepTitle(step: RecipeStep): string {
  switch (step.kind) {
    case 'commands':
      return `${step.node}: ${step.title}`;
    case 'file':
      return `${step.node}: create ${step.path}`;
    case 'verify-disk':
      return `${step.node}: verify that ${step.path} has not changed since it was inspected`;
    case 'synchronize':
      return synchronizeTitle(step);
    case 'guest':
      return `${step.node}: move the guest ${step.domain} to the volume`;
    case 'copy':
      return `copy ${step.isPartial === true ? 'files in ' : ''}${step.path} from ${step.node} to the other node`;
    case 'images':
      return `copy images from ${step.node} to the other node`;
    case 'password':
      return `${step.node}: set the password of the role postgres`;
    case 'secret':
      return `store the password of ${step.resource} on both nodes, outside the cluster configuration`;
    case 'configure':
      return 'add the resources to the cluster configuration';
    default:
      return assertNever(step);
  }
}

function stepDetails(step: RecipeStep): readonly string[] {
  switch (step.kind) {
    case 'commands':
      return step.commands.filter((command) => command !== DATA_FUNCTIONS);
    case 'file':
      return hideDrbdSecrets(step.content).trimEnd().split('\n');
    case 'synchronize':
      return synchronizeDetails(step);
    case 'guest':
      return importDetails(step);
    case 'copy':
      return step.files;
    case 'images':
      return step.images;
    case 'configure':
      return step.objects.flatMap((object) => formatObject(object).split('\n'));
    case 'verify-disk':
    case 'password':
    case 'secret':
      return [];
    default:
      return assertNever(step);
  }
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
        `${shellLine('cp', '-aT', from, posix.join('VOLUME', to))}  # and verify the copy`,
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
