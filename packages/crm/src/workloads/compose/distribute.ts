/** Plans the copy of a project's files and images to a node on which the cluster does not run it yet. */
import { fail, ok } from '@holdfast/base';
import {
  type ComposeProject,
  type ComposeSettings,
  inspectComposeProject,
} from '@holdfast/compose';
import { type NodePair, onBothNodes, runScript } from '../../change/nodes.ts';
import type { RecipeStep } from '../common/plan.ts';
import type { Planned } from '../common/application.ts';
import { directoryOf, findMissingNeeds, readChecksums, runnerOn } from './host.ts';
import { nameImagesStep, readDigests, retainImagesSteps } from './retained-images.ts';
import {
  installFilesStep,
  mountedInputs,
  newVersion,
  storePath,
  storeSteps,
  type Version,
} from './versions.ts';

export type Distribution = {
  readonly version: Version;
  /** Steps that store the version on both nodes, and install it on the second one. */
  readonly steps: readonly RecipeStep[];
  /** Whether the second node already has the same files and images. */
  readonly isInstalled: boolean;
  readonly warnings: readonly string[];
};

export async function planDistribution(
  nodes: NodePair,
  settings: ComposeSettings,
  project: ComposeProject,
): Planned<Distribution> {
  const [source, peer] = nodes;
  const version = newVersion(project);
  const needs = await Promise.all(nodes.map((node) => findMissingNeeds(node, settings, project)));
  if (needs.flat().length > 0) return fail(needs.flat());
  const retain = await retainImagesSteps(nodes, settings, version);
  if (!retain.ok) return fail([retain.fault]);
  const candidates = await possibleInputs(nodes, settings, project);
  const sums = await onBothNodes(nodes, (node) => readChecksums(node, candidates));
  if (!sums.ok) return fail([sums.fault]);
  const digests = await readDigests(
    peer,
    settings,
    project.images.map(({ name }) => name),
  );
  if (!digests.ok) return fail([digests.fault]);
  const [wanted, present] = sums.value;
  const absent = project.files.filter((path) => !wanted.has(path));
  if (absent.length > 0)
    return fail(
      absent.map((path) => `${source.name}: the project needs the file ${path}; create it`),
    );
  const files = candidates.filter((path) => wanted.get(path) !== present.get(path));
  const surplus = files.filter((path) => !wanted.has(path));
  const images = project.images.filter(({ name, digest }) => digests.value.get(name) !== digest);
  return ok({
    version,
    isInstalled: files.length + images.length === 0,
    steps: [
      ...storeSteps(nodes, settings, { project, version }),
      ...retain.value,
      installFilesStep(peer.name, settings, version, surplus),
      ...(images.length === 0 ? [] : [nameImagesStep(peer.name, settings, version)]),
    ],
    warnings: [
      ...files
        .filter((path) => present.has(path))
        .map(
          (path) =>
            `${peer.name}: ${path} is ${wanted.has(path) ? 'replaced' : 'removed'} to match ${source.name}; a copy is kept in ${storePath(settings)}`,
        ),
      ...images
        .filter(({ name }) => digests.value.has(name))
        .map(({ name }) => `${peer.name}: the image ${name} is replaced to match ${source.name}`),
    ],
  });
}

/** Adds the files that would become part of the project on the second node merely because they exist there. */
async function possibleInputs(
  [source, peer]: NodePair,
  settings: ComposeSettings,
  project: ComposeProject,
): Promise<readonly string[]> {
  const files = [...project.files, `${directoryOf(settings)}/.env`];
  if (mountedInputs(settings, project).length === 0) return [...new Set(files)];
  // The peer may lack the Compose file, so it only lists the mounted directories, as far as they exist.
  const mixed = await inspectComposeProject(
    (args) =>
      args[0] === 'find' ? runScript(peer, '"$@" || true', { args }) : runnerOn(source)(args),
    settings,
  );
  return [...new Set([...files, ...(mixed.ok ? mixed.value.files : [])])];
}
