/** Plans the volume and the resources of a guest from what was found on the two nodes. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import {
  guestDefinitionPath,
  guestMigrationTimeoutSeconds,
  planGuestLayout,
} from '@holdfast/guest';
import { SETUP_DIRECTORY } from '@holdfast/crm-status';
import { usableBytes } from '@holdfast/drbd';
import { formatVolumeBytes } from '../volume/text.ts';
import {
  type CrmObject,
  findIdConflicts,
  followLinkMeta,
  primitiveObject,
} from '../common/objects.ts';
import type { CommandsStep, RecipePlan } from '../common/plan.ts';
import { serviceCheckAdvice, unitCheckMeta } from '../common/checks.ts';
import {
  type DeviceFacts,
  diskPairOf,
  findDeviceErrors,
  planDevice,
  volumeObject,
} from '../volume/device.ts';
import { findDiskErrors } from '../volume/disk-plan.ts';
import { type HostVerdict, LOCAL_NETWORK, VM_AGENT, withUsableName } from './definition.ts';
import { isActive, reinstateCommands, retireCommands } from './libvirt.ts';
import { type GuestAnswers, secondsOf } from './questions.ts';
import type { GuestSource, PlacedGuest } from './source.ts';
import { sharedFilesAdvice, sharedFilesMeta } from '../common/shared-files.ts';
import type { GuestImage } from './images.ts';
import type { GuestStep } from './import.ts';

export type GuestFacts = GuestSource & {
  readonly answers: GuestAnswers;
  readonly images: readonly GuestImage[];
  readonly device: DeviceFacts;
  readonly hosts: HostVerdict;
  readonly hostTies: readonly string[];
  /** The problems of a guest that has only networks that are local to each node. */
  readonly localNetworks?: readonly string[];
  readonly stamp: string;
};

const MIB = 1024 * 1024;
/** A guest starts on its original node if it can, but never moves merely to return there. */
const HOME_SCORE = 50;
const STICKINESS = 1000;

export function planGuest(facts: GuestFacts): Result<RecipePlan, readonly string[]> {
  const { answers, guest, twin, images, device, hosts, stamp } = facts;
  const { cib, name } = device;
  const { steps, synchronize, losses, warnings, notes, ties, goal } = planDevice(device);
  const objects = [
    volumeObject(device, { allow_migration: 'true' }),
    guestObject(facts),
    ...ties,
    ['location', `${name}-home`, name, `${HOME_SCORE}:`, guest.node],
  ];
  const errors = [
    ...hosts.errors,
    ...findDeviceErrors(device),
    ...findDiskErrors(diskPairOf(device)),
    ...findSizeErrors(facts),
    ...findNetworkErrors(facts),
    ...findIdConflicts(cib, objects),
  ];
  if (errors.length > 0) return fail(errors);
  const backupDirectory = `${SETUP_DIRECTORY}/guests/${name}-${stamp}`;
  const move: GuestStep = {
    ...{ kind: 'guest', node: guest.node, domain: guest.domain.name, uuid: guest.uuid },
    ...{ images, volume: synchronize, wasActive: isActive(guest), backupDirectory },
    shutdownSeconds: secondsOf(answers.shutdownTimeout),
  };
  return ok({
    steps: [
      ...(twin === undefined ? [] : [retireTwinStep(twin, backupDirectory)]),
      ...steps,
      synchronize,
      move,
      { kind: 'configure', objects },
    ],
    losses,
    notes,
    warnings: [...warnings, ...facts.hostTies, ...findWarnings(facts)],
    goal: { ...goal, dependents: [name], bootMs: secondsOf(answers.bootTimeout) * 1000 },
    summary: [
      `The original disks remain on ${guest.node}, and are no longer used: ${images.map(({ path }) => path).join(', ')}`,
      `Start and stop the guest with crm resource, and change it with crm vm edit ${name}.`,
      ...sharedFilesAdvice(answers, name),
      ...serviceCheckAdvice(answers, name),
    ],
  });
}

function guestObject({ answers, guest, device: { cib, name }, hosts }: GuestFacts): CrmObject {
  const config = guestDefinitionPath(name);
  const bootSeconds = secondsOf(answers.bootTimeout);
  const shutdownSeconds = secondsOf(answers.shutdownTimeout);
  return primitiveObject(cib, {
    id: name,
    agent: VM_AGENT,
    parameters: { config, volume: name, shutdown_timeout: `${shutdownSeconds}s` },
    meta: {
      'allow-migrate': String(hosts.blockers.length === 0),
      'resource-stickiness': String(STICKINESS),
      ...(answers.localNetwork === 'accept' && { 'harmless-warnings': LOCAL_NETWORK }),
      ...followLinkMeta(cib),
      ...sharedFilesMeta(answers, [config]),
      ...unitCheckMeta(answers),
      // A guest also reboots by itself, for example to install updates.
      'service-check-timeout': `${bootSeconds}s`,
    },
    operations: [
      ['start', Math.max(120, bootSeconds)],
      ['stop', Math.max(120, shutdownSeconds) + 60],
      ['monitor', 60, 'interval=10s'],
      ['migrate_to', guestMigrationTimeoutSeconds(guest.domain)],
      ['migrate_from', 60],
    ],
  });
}

function findNetworkErrors({ answers, localNetworks = [] }: GuestFacts): readonly string[] {
  return answers.localNetwork === 'accept'
    ? []
    : localNetworks.map((problem) => `${problem}; otherwise, add --local-network accept`);
}

function findSizeErrors({ guest, images, device }: GuestFacts): readonly string[] {
  const { totalBytes } = planGuestLayout(images);
  const neededMib = Math.ceil((2 * totalBytes - usableBytes(totalBytes)) / MIB) + 1;
  return device.nodes
    .filter(({ disk }) => usableBytes(disk.sizeBytes) < totalBytes)
    .map(
      ({ disk: { node, path, sizeBytes } }) =>
        `${node}: ${path} has only ${formatVolumeBytes(sizeBytes)}, but the volume must hold the full virtual size of the disks of ${guest.domain.name}; use a disk of at least ${neededMib} MiB`,
    );
}

function retireTwinStep(twin: PlacedGuest, directory: string): CommandsStep {
  return {
    kind: 'commands',
    node: twin.node,
    title: `save and remove the unused definition of ${twin.domain.name}, and keep its disks`,
    commands: retireCommands(twin, directory),
    undo: [
      `[ -e ${shellLine(directory)}/domain.xml ] || exit 0`,
      ...reinstateCommands(twin.uuid, directory),
      'tar -xPpf state.tar',
    ],
  };
}

function findWarnings({ answers, guest, hosts, device }: GuestFacts): readonly string[] {
  const { name } = guest.domain;
  const shutdown = guest.state === 'running' ? 'shut down' : 'resumed and shut down';
  return [
    isActive(guest)
      ? `${name} will be ${shutdown}, and is unavailable until its disks are verified and it has booted again`
      : `${name} is off, so the setup cannot test whether it obeys a shutdown request; test that afterwards with crm resource restart ${device.name}`,
    ...(guest.hasSnapshots
      ? [
          `only the current state of ${name} is copied; its snapshots stay with the original disks, and no new ones can be taken`,
        ]
      : []),
    ...(withUsableName(guest.domain, device.name).name === name
      ? []
      : [
          `libvirt will know the guest as ${device.name}, because the cluster cannot use the name "${name}"`,
        ]),
    ...('service-check' in unitCheckMeta(answers) &&
    guest.domain.interfaces.some(({ type }) => type === 'direct')
      ? [
          `a host cannot reach its own guest through macvtap; try the check on ${guest.node} first, and use a bridge if it fails`,
        ]
      : []),
    ...hosts.blockers.map((reason) => `every move will restart ${name}: ${reason}`),
  ];
}
