/** Checks that a replacement node can run a guest, and gives it the definition. */
import { posix } from 'node:path';
import { fail, ok } from '@holdfast/base';
import { findGuestManagers } from '@holdfast/guest';
import { findHostErrors, problemsOn, readDefinition } from './definition.ts';
import { runnerOf } from './libvirt.ts';
import {
  type ConfiguredPrimitive,
  findDifferingFiles,
  type Preparation,
  type Replacement,
} from '../common/preparation.ts';

export async function prepareGuest(
  { nodes, cib }: Replacement,
  { id, parameters: { config = '' } }: ConfiguredPrimitive,
): Promise<Preparation> {
  const [survivor, node] = nodes;
  const domain = await readDefinition(survivor, config);
  if (!domain.ok) return fail([domain.fault]);
  const errors = [
    ...(await findHostErrors(nodes, cib, { id, domain: domain.value })),
    // A node that was restored from an old backup could start the guest on its original disks.
    ...problemsOn(node, await findGuestManagers(runnerOf(node), domain.value)),
  ];
  if (errors.length > 0) return fail(errors);
  const path = posix.dirname(config);
  const differing = await findDifferingFiles(nodes, path);
  if (!differing.ok) return fail([differing.fault]);
  const copy = {
    kind: 'copy',
    node: survivor.name,
    path,
    files: [config],
    isPartial: true,
  } as const;
  return ok({
    steps: differing.value.includes(config) ? [copy] : [],
    losses: [],
    warnings: [],
  });
}
