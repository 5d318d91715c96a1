/** Checks that a replacement node can run a guest, and gives it the definition. */
import { posix } from 'node:path';
import { fail, ok } from '@holdfast/base';
import { findGuestManagers } from '@holdfast/guest';
import { examineHosts, problemsOn, readDefinition } from '../vm/definition.ts';
import { runnerOf } from '../vm/libvirt.ts';
import {
  type ConfiguredPrimitive,
  findDifferingFiles,
  type Preparation,
  type Replacement,
} from './plan.ts';

export async function prepareGuest(
  { nodes }: Replacement,
  { id, parameters: { config = '' } }: ConfiguredPrimitive,
): Promise<Preparation> {
  const [survivor, node] = nodes;
  const domain = await readDefinition(survivor, config);
  if (!domain.ok) return fail([domain.fault]);
  const { errors, blockers } = await examineHosts(nodes, domain.value, []);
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
    warnings: [
      ...problemsOn(node, await findGuestManagers(runnerOf(node), domain.value, {})),
      ...blockers.map((reason) => `${id} cannot migrate while it runs: ${reason}`),
    ],
  });
}
