/** Finds the corrections that a user has made to a project after its setup failed, and plans their distribution. */
import { fail, ok } from '@holdfast/base';
import { type ComposeProject, type ComposeSettings, readComposeSettings } from '@holdfast/compose';
import {
  type NodePair,
  type RecipeNode,
  startingWith,
  withLocalFirst,
} from '../../change/nodes.ts';
import { configuredObjects, type RecipePlan, type RecipeStep } from '../common/plan.ts';
import type { Planned } from '../common/application.ts';
import { findStorageChanges } from './deploy/plan.ts';
import { planDistribution } from './distribute.ts';
import { COMPOSE_AGENT, readChecksums, readProject } from './host.ts';
import { markCurrentStep, readCurrentVersion, type StoredVersion } from './versions.ts';

/** Without these steps, the other node would keep the version that failed, and a rollback would return to it. */
export async function planComposeCorrections(
  nodes: NodePair,
  plan: RecipePlan,
): Planned<readonly RecipeStep[]> {
  const settings = plannedSettings(plan);
  if (settings === undefined) return ok([]);
  const current = await readCurrentVersion(nodes, settings);
  if (!current.ok) return fail([current.fault]);
  for (const node of withLocalFirst(nodes)) {
    const project = await readProject(node, settings);
    if (!project.ok) return project;
    if (await isUnchanged(node, project.value, current.value)) continue;
    return planCopy(startingWith(nodes, node.name), settings, project.value, current.value);
  }
  return ok([]);
}

function plannedSettings(plan: RecipePlan): ComposeSettings | undefined {
  const object = configuredObjects(plan).find(([, , agent]) => agent === COMPOSE_AGENT);
  const pairs = object?.map((word) => {
    const [name = '', ...value] = word.split('=');
    return [name, value.join('=')] as const;
  });
  return pairs && readComposeSettings(Object.fromEntries(pairs));
}

async function isUnchanged(
  node: RecipeNode,
  { files, images }: ComposeProject,
  version: StoredVersion | undefined,
): Promise<boolean> {
  const sums = await readChecksums(node, files);
  if (!sums.ok || version?.checksums.size !== sums.value.size) return false;
  return (
    files.every((path) => sums.value.get(path) === version.checksums.get(path)) &&
    images.every(({ name, digest }) =>
      version.images.some((each) => each.name === name && each.digest === digest),
    )
  );
}

async function planCopy(
  nodes: NodePair,
  settings: ComposeSettings,
  project: ComposeProject,
  before: StoredVersion | undefined,
): Planned<readonly RecipeStep[]> {
  const distribution = await planDistribution(nodes, settings, project);
  if (!distribution.ok) return distribution;
  const { version, steps } = distribution.value;
  const { losses } = findStorageChanges(before?.mounts ?? [], version.mounts);
  return losses.length > 0
    ? fail(losses.map(({ description }) => `${nodes[0].name}: ${description}; revert that change`))
    : ok([...steps, ...nodes.map(({ name }) => markCurrentStep(name, settings, version))]);
}
