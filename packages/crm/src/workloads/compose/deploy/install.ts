/** Installs a stored version on both nodes. */
import { fail, isBelow, ok, type Result, shellLine } from '@holdfast/base';
import { onBothNodes, type RecipeNode, runScript, startingWith } from '../../../change/nodes.ts';
import { type StepResult, hostStep } from '../../common/host-steps.ts';
import { directoryOf, readProject } from '../host.ts';
import { nameImagesStep, releaseImagesCommand } from '../retained-images.ts';
import {
  installFilesStep,
  markCurrentStep,
  readVersion,
  type StoredVersion,
  storePath,
  type Version,
} from '../versions.ts';
import type { Target } from './resource.ts';
import { copyImages, type ImagesStep } from '../images.ts';
import type { HostStep } from '../../common/plan.ts';

/** A stored version, with the value of the parameter `local` that belongs to it. */
export type Release = { readonly version: Version; readonly local: readonly string[] };

/** The record's data from the moment at which both versions are stored on both nodes. */
export type Deployment = {
  readonly next: Release;
  readonly previous?: Release | undefined;
  /** The reason why the new version was rejected. Once this is set, that version is not started again. */
  readonly failure?: string;
};

const SURPLUS_MAX = 200;

/** Records the installed version, and deletes all versions except the two of this deployment. */
export async function endDeployment(
  target: Target,
  { next, previous = next }: Deployment,
  installed: Release,
): Promise<StepResult> {
  const { nodes, settings } = target;
  const kept = [next.version, previous.version];
  const others = [
    '-maxdepth',
    '1',
    '-name',
    '[0-9]*Z',
    ...kept.flatMap(({ id }) => ['!', '-name', id]),
  ];
  const marked = await onBothNodes(nodes, ({ name }) =>
    runQuietly(target, [markCurrentStep(name, settings, installed.version)]),
  );
  if (!marked.ok) return marked;
  const script = [
    `set -e; cd ${storePath(settings)}`,
    shellLine('find', '.', ...others, '-exec', 'rm', '-r', '{}', '+'),
    releaseImagesCommand(settings, kept),
  ].join('\n');
  return onBothNodes(nodes, (node) => runScript(node, script));
}

/** Each node is completed even if the other one fails, so that a surviving node can run the project. */
export async function installRelease(
  target: Target,
  { version, local }: Release,
): Promise<StepResult> {
  const { nodes } = target;
  const settings = { ...target.settings, local };
  const stored = await readVersion(nodes, settings, version.id);
  if (!stored.ok) return stored;
  const digests = await onBothNodes(nodes, (node) =>
    installOn({ ...target, settings }, node, stored.value),
  );
  if (!digests.ok || digests.value[0] === digests.value[1]) return digests;
  return fail(
    `the project still differs between the nodes; compare their output of ${settings.engine} compose config`,
  );
}

/** Returns a text that identifies the configuration and the images. */
async function installOn(
  target: Target,
  node: RecipeNode,
  version: StoredVersion,
): Promise<Result<string, string>> {
  const { settings } = target;
  const directory = directoryOf(settings);
  const isSurplus = (path: string): boolean =>
    isBelow(directory, path) && !version.checksums.has(path);
  const installed = await runQuietly(target, [
    installFilesStep(node.name, settings, version, [`${directory}/.env`].filter(isSurplus)),
    nameImagesStep(node.name, settings, version),
  ]);
  if (!installed.ok) return installed;
  const project = await readProject(node, settings);
  if (!project.ok) return fail(project.fault.join('; '));
  const { files, digest, images } = project.value;
  const surplus = files.filter(isSurplus);
  if (surplus.length === 0) return ok(JSON.stringify([digest, images]));
  // A command line has a limited length.
  const removed = await runQuietly(target, [
    installFilesStep(node.name, settings, version, surplus.slice(0, SURPLUS_MAX)),
  ]);
  return removed.ok ? installOn(target, node, version) : removed;
}

export async function runQuietly(
  { shell, nodes }: Target,
  steps: readonly (HostStep | ImagesStep)[],
): Promise<StepResult> {
  for (const step of steps) {
    const done = await (step.kind === 'images'
      ? copyImages(startingWith(nodes, step.node), step)
      : hostStep({ shell, nodes }, step).run());
    if (!done.ok) return done;
  }
  return ok(undefined);
}
