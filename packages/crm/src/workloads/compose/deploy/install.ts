/** Installs a stored version on both nodes, and keeps the record of a deployment in progress. */
import { fail, isBelow, ok, parseJsonText, type Result, shellLine } from '@holdfast/base';
import { onBothNodes, type RecipeNode, runScript } from '../../../change/nodes.ts';
import type { RecipeStep } from '../../common/plan.ts';
import type { ChangeOwner } from '@holdfast/crm-status';
import { isOwnerRunning } from '../../../change/lock.ts';
import { runStep } from '../../../recipes/steps.ts';
import type { StepResult } from '../../common/host-steps.ts';
import { directoryOf, readProject } from '../host.ts';
import { nameImagesStep, releaseImagesCommand } from '../retained-images.ts';
import {
  installFilesStep,
  markCurrentStep,
  readStoreFile,
  readVersion,
  type StoredVersion,
  storePath,
  type Version,
} from '../versions.ts';
import type { Target } from './resource.ts';

/** A stored version, with the value of the parameter `local` that belongs to it. */
export type Release = { readonly version: Version; readonly local: readonly string[] };

export type Deployment = {
  readonly next: Release;
  readonly previous?: Release | undefined;
  /** The reason why the new version was rejected. Once this is set, that version is not started again. */
  readonly failure?: string;
  readonly owner: ChangeOwner | null;
};

const SURPLUS_MAX = 200;

/** Returns an interrupted deployment, or an error if one is still running. */
export async function readDeployment({
  nodes,
  settings,
}: Target): Promise<Result<Deployment | undefined, string>> {
  const copies = await readStoreFile(nodes, settings, 'pending');
  if (!copies.ok) return copies;
  const records = copies.value.filter((text) => text !== '').map((text) => parseJsonText(text));
  const valid = records.flatMap((each) => (each.ok ? (each.value as Deployment) : []));
  if (valid.length < records.length)
    return fail(`${storePath(settings, 'pending')} is damaged; remove it on both nodes`);
  for (const { owner } of valid)
    if (owner !== null && (await isOwnerRunning(nodes, owner)))
      return fail(
        `crm setup deploy is already running on ${owner.node} (PID ${owner.pid}); wait until it has finished`,
      );
  return ok(valid.find(({ failure }) => failure !== undefined) ?? valid[0]);
}

export function writeDeployment(
  { nodes, settings }: Target,
  deployment: Deployment,
): Promise<StepResult> {
  return onBothNodes(nodes, async ({ name, access }) => {
    const written = await access.writeFile(
      storePath(settings, 'pending'),
      JSON.stringify(deployment),
      0o600,
    );
    return written.ok ? written : fail(`${name}: ${written.fault}`);
  });
}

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
    `set -e; cd ${storePath(settings)}; rm -f pending`,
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
  steps: readonly RecipeStep[],
): Promise<StepResult> {
  for (const step of steps) {
    const done = await runStep({ shell, nodes, password: undefined }, step);
    if (!done.ok) return done;
  }
  return ok(undefined);
}
