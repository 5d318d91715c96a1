/** Plans the new volume of a service, and its filesystem, from what was found on the two nodes. */
import { fail, installAdvice, listOf, ok, type Result, shellLine } from '@holdfast/base';
import { type CrmObject, findValueConflicts, primitiveObject } from '../common/objects.ts';
import type { DataPlan } from './data/plan.ts';
import {
  type DeviceFacts,
  type DeviceNodeFacts,
  diskPairOf,
  findDeviceErrors,
  planDevice,
  volumeObject,
} from './device.ts';
import { bindMountObjects, mountPointsOf, type VolumeLayout } from './directories.ts';
import { type DiskPair, findDiskErrors, lacksExtTools, soleFilesystem } from './disk-plan.ts';
import { type ServiceStorage, STOP_SECONDS, type Application } from '../common/application.ts';
import type { SynchronizeStep } from './synchronize.ts';

export type VolumeNodeFacts = DeviceNodeFacts & { readonly mountErrors: readonly string[] };

export type VolumeFacts = DeviceFacts<VolumeNodeFacts> & VolumeLayout;

export type VolumeContent = DataPlan & Pick<Application, 'owner'>;

/** The errors of the volume are reported even if its content could not be planned. */
export function planVolume(
  facts: VolumeFacts,
  planned: Result<VolumeContent, readonly string[]>,
): Result<ServiceStorage, readonly string[]> {
  const { cib, name, directory, bound, keepsData } = facts;
  const disks = diskPairOf(facts);
  const errors = findErrors(facts, disks);
  if (!planned.ok) return fail([...errors, ...planned.fault]);
  if (errors.length > 0) return fail(errors);
  const content = planned.value;
  const { steps, synchronize, warnings, ...device } = planDevice(facts);
  return ok({
    ...device,
    steps: [
      ...steps,
      ...(content.release.length > 0 ? [connectionStep(synchronize)] : []),
      ...content.release,
      keepsData ? synchronize : withNewFilesystem(synchronize, content),
      ...content.steps,
    ],
    warnings: [
      ...warnings,
      ...(lacksExtTools(disks, disks.target)
        ? [
            `${disks.target.node}: the filesystem will not be checked before it is mounted there; install e2fsprogs`,
          ]
        : []),
      ...content.warnings,
    ],
    primitives: [volumeObject(facts)],
    members: [filesystemObject(facts, synchronize.device), ...bindMountObjects(cib, name, facts)],
    summary: [
      `Files in ${bound.length > 0 ? listOf(bound) : directory} are replicated.`,
      ...content.summary,
    ],
  });
}

export function emptyContent({ owner, release }: Application): VolumeContent {
  return { owner, release, source: undefined, copies: [], steps: [], warnings: [], summary: [] };
}

function findErrors(facts: VolumeFacts, disks: DiskPair): readonly string[] {
  const { cib, nodes } = facts;
  const [source] = nodes;
  return [
    ...findDeviceErrors(facts),
    // Without these programs, the facts about an existing filesystem are incomplete.
    ...(lacksExtTools(disks, source.disk)
      ? [
          `${source.disk.node}: the programs for ext4 are not installed; ${installAdvice(source.drbd.family, 'e2fsprogs')}`,
        ]
      : findDiskErrors(disks)),
    ...nodes.flatMap(({ mountErrors }) => mountErrors),
    ...findValueConflicts(cib, mountPointsOf(facts)),
  ];
}

/** A disk that DRBD cannot attach, or a rejected handshake, must end the setup before it causes an outage. */
function connectionStep({ kind, node, resource, device, port }: SynchronizeStep): SynchronizeStep {
  return { kind, node, resource, device, port, onlyConnects: true };
}

function withNewFilesystem(
  step: SynchronizeStep,
  { owner, copies }: VolumeContent,
): SynchronizeStep {
  return {
    ...step,
    mkfs: mkfsCommand('ext4', owner, step.device),
    ...(copies.length > 0 && { copies }),
  };
}

/** `owner` is `UID:GID`. Only the ext filesystems can be created with one. */
export function mkfsCommand(type: string, owner: string, device: string): string {
  const options = type.startsWith('ext') ? ['-E', `nodiscard,root_owner=${owner}`] : [];
  return shellLine(`mkfs.${type}`, '-q', ...options, device);
}

function filesystemObject(
  { cib, name, directory, keepsData, nodes }: VolumeFacts,
  device: string,
): CrmObject {
  const fstype = keepsData ? soleFilesystem(nodes[0].disk)?.type : 'ext4';
  return primitiveObject(cib, {
    id: `${name}-filesystem`,
    agent: 'ocf:holdfast:filesystem',
    parameters: { device, directory, fstype },
    // A filesystem that has turned read-only may have read bad data from this node's disk.
    meta: { 'migration-threshold': '1' },
    operations: [
      ['start', 60],
      ['stop', STOP_SECONDS],
      ['monitor', 40, 'interval=20s'],
    ],
  });
}
