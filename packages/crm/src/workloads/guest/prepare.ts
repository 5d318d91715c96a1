/** Checks that a node can run a guest, and gives it the definition. */
import { posix } from 'node:path';
import { fail, ok } from '@holdfast/base';
import { findGuestManagers } from '@holdfast/guest';
import type { RebuildContext } from '../common/workload.ts';
import {
  type ConfiguredPrimitive,
  findNeededFiles,
  type HostContext,
  type Preparation,
  preparationOf,
} from '../common/preparation.ts';
import { findHostErrors, problemsOn, readDefinition } from './definition.ts';
import { runnerOf } from './libvirt.ts';

export async function prepareGuest(
  context: HostContext,
  { id, parameters: { config = '' } }: ConfiguredPrimitive,
): Promise<Preparation> {
  const { purpose, nodes, cib } = context;
  const [model, node] = nodes;
  const first = await readDefinition(model, config);
  const domain = first.ok || purpose === 'replace' ? first : await readDefinition(node, config);
  if (!domain.ok) return fail([domain.fault]);
  // The preflight checks watch the hosts of a running guest.
  const errors =
    purpose === 'repair'
      ? []
      : [
          ...(await findHostErrors(nodes, cib, { id, domain: domain.value })),
          // A node that was restored from an old backup could start the guest on its original disks.
          ...problemsOn(node, await findGuestManagers(runnerOf(node), domain.value)),
        ];
  if (errors.length > 0) return fail(errors);
  const path = posix.dirname(config);
  const needed = await findNeededFiles(context, path);
  if (!needed.ok) return fail([needed.fault]);
  const copy = { kind: 'copy', node: model.name, path, files: [config], isPartial: true } as const;
  return preparationOf(needed.value.includes(config) ? [copy] : []);
}

/** A guest's disks are not files on the volume, so only an image of the whole volume can be restored in place. */
export function rebuildGuest(
  _: RebuildContext,
  { id, parameters: { volume = id } }: ConfiguredPrimitive,
): Promise<Preparation> {
  const advice = `The disks of the guest ${id} cannot be rebuilt. If its volume is empty, write an image of the old volume to /dev/drbd/by-res/${volume}/0 on the primary. Without one, run crm setup remove ${id}, restore the guest in libvirt, and run crm setup vm.`;
  return Promise.resolve(ok({ steps: [], losses: [], warnings: [], advice: [advice] }));
}
