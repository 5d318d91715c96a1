/**
 * The layout of a volume with several directories. The volume is mounted on a directory of its own, and each of the
 * service's directories is a bind mount from there. None of them contains another, which its program might delete.
 */
import { posix } from 'node:path';
import type { XmlElement } from '@holdfast/cib';
import { type DataCopy, STOP_SECONDS } from '../common/application.ts';
import { type CrmObject, primitiveObject } from '../common/objects.ts';
import { normalizeMountPoint } from './answers.ts';

export type VolumeLayout = {
  /** The mount point of the volume. */
  readonly directory: string;
  /** The directories that are bind mounts. A volume with one directory has none. */
  readonly bound: readonly string[];
};

export function layoutOf(name: string, mounts: readonly string[]): VolumeLayout {
  const bound = mounts.map(normalizeMountPoint);
  return bound.length > 1
    ? { directory: `/var/lib/holdfast-volumes/${name}`, bound }
    : { directory: bound[0] ?? '/', bound: [] };
}

/** Reads the layout back from the `directory` parameters of a setup's primitives. A guest has none. */
export function configuredLayout(
  name: string,
  directoryOf: (id: string) => string | undefined,
): VolumeLayout | undefined {
  const directory = directoryOf(`${name}-filesystem`);
  const bound: string[] = [];
  for (let next; (next = directoryOf(bindMountId(name, bound.length))) !== undefined;)
    bound.push(next);
  return directory === undefined ? undefined : { directory, bound };
}

export function mountPointsOf(layout: VolumeLayout | undefined): readonly string[] {
  return layout === undefined ? [] : [layout.directory, ...layout.bound];
}

/** The volume has each directory under its whole path. */
export function boundCopies({ bound }: Pick<VolumeLayout, 'bound'>): readonly DataCopy[] {
  return bound.map((from) => ({ from, to: from.slice(1), isBound: true }));
}

export function bindMountObjects(
  cib: XmlElement,
  name: string,
  { directory: volume, bound }: VolumeLayout,
): readonly CrmObject[] {
  return bound.map((directory, index) =>
    primitiveObject(cib, {
      id: bindMountId(name, index),
      agent: 'ocf:holdfast:filesystem',
      parameters: { device: posix.join(volume, directory), directory, options: 'bind' },
      operations: [
        ['start', 60],
        ['stop', STOP_SECONDS],
        ['monitor', 40, 'interval=20s'],
      ],
    }),
  );
}

function bindMountId(name: string, index: number): string {
  return `${name}-directory-${index + 1}`;
}
