/** Gives a node the files, the images and the stored versions of a Compose project. */
import { fail, ok, shellLine } from '@holdfast/base';
import { type ComposeSettings, readComposeSettings } from '@holdfast/compose';
import { startingWith, withLocalFirst } from '../../change/nodes.ts';
import type { RebuildContext } from '../common/workload.ts';
import {
  type ConfiguredPrimitive,
  copyNeededFiles,
  type HostContext,
  joinPreparations,
  type Preparation,
  preparationOf,
} from '../common/preparation.ts';
import { planDistribution } from './distribute.ts';
import type { Container } from './existing.ts';
import { commandsStep, enableEngineSteps, inspectAll, readChecksums, readProject } from './host.ts';
import { disableSteps, releaseSteps } from './release.ts';
import { nameImagesStep, readDigests, retainImagesSteps } from './retained-images.ts';
import { markCurrentStep, readCurrentVersion, type StoredVersion, storePath } from './versions.ts';

export async function prepareCompose(
  context: HostContext,
  { parameters }: ConfiguredPrimitive,
): Promise<Preparation> {
  const [, node] = context.nodes;
  const settings = readComposeSettings(parameters);
  const containers = await inspectAll<Container>(node, settings.engine, 'container');
  if (!containers.ok) return fail([containers.fault]);
  const release =
    context.purpose === 'repair'
      ? await disableSteps(node, settings)
      : await releaseSteps(node, settings, containers.value);
  if (!release.ok) return fail([release.fault]);
  return joinPreparations([
    preparationOf([...(await enableEngineSteps(node, settings.engine)), ...release.value]),
    await (context.purpose === 'replace' ? copyProject : restoreDeployed)(context, settings),
  ]);
}

async function copyProject(context: HostContext, settings: ComposeSettings): Promise<Preparation> {
  const project = await readProject(context.nodes[0], settings);
  if (!project.ok) return project;
  const distribution = await planDistribution(context.nodes, settings, project.value);
  if (!distribution.ok) return distribution;
  const { isInstalled, steps, warnings } = distribution.value;
  return joinPreparations([
    await copyNeededFiles(context, storePath(settings)),
    preparationOf(isInstalled ? [] : steps, warnings),
  ]);
}

/** Restores the missing files and images of the deployed version. Those that were edited or pulled since then stay. */
async function restoreDeployed(
  context: HostContext,
  settings: ComposeSettings,
): Promise<Preparation> {
  const [, node] = context.nodes;
  const deployed = await readCurrentVersion(context.nodes, settings);
  if (!deployed.ok) return fail([deployed.fault]);
  if (deployed.value === undefined) return preparationOf([]);
  const { id, checksums } = deployed.value;
  const present = await readChecksums(node, [...checksums.keys()]);
  if (!present.ok) return fail([present.fault]);
  const missing = [...checksums.keys()].filter((path) => !present.value.has(path));
  const archive = storePath(settings, id, 'files.tar');
  const unpack = commandsStep(node.name, `restore ${missing.join(', ')}`, [
    shellLine('tar', '-xpf', archive, '--numeric-owner', '--skip-old-files', '-C', '/'),
  ]);
  return joinPreparations([
    await copyNeededFiles(context, storePath(settings), (file) => file === archive),
    preparationOf(missing.length === 0 ? [] : [unpack]),
    await restoreImages(context, settings, deployed.value),
  ]);
}

async function restoreImages(
  { nodes }: HostContext,
  settings: ComposeSettings,
  version: StoredVersion,
): Promise<Preparation> {
  const names = version.images.map(({ name }) => name);
  const digests = await readDigests(nodes[1], settings, names);
  if (!digests.ok) return fail([digests.fault]);
  const missing = {
    ...version,
    images: version.images.filter(({ name }) => !digests.value.has(name)),
  };
  if (missing.images.length === 0) return preparationOf([]);
  const retain = await retainImagesSteps(nodes, settings, missing);
  return retain.ok
    ? preparationOf([...retain.value, nameImagesStep(nodes[1].name, settings, missing)])
    : fail([`${retain.fault}; pull or build it, and run crm setup deploy`]);
}

/** A backup has neither images nor versions. This node's project becomes the first version, unless only the other one has all its parts. */
export async function rebuildCompose(
  context: RebuildContext,
  { parameters }: ConfiguredPrimitive,
): Promise<Preparation> {
  const nodes = withLocalFirst(context.nodes);
  const settings = readComposeSettings(parameters);
  const deployed = await readCurrentVersion(nodes, settings);
  if (!deployed.ok) return fail([deployed.fault]);
  if (deployed.value !== undefined) return preparationOf([]);
  const first = await readProject(nodes[0], settings);
  const project = first.ok ? first : await readProject(nodes[1], settings);
  if (!project.ok) return first.ok ? project : first;
  const pair = first.ok ? nodes : startingWith(nodes, nodes[1].name);
  const distribution = await planDistribution(pair, settings, project.value);
  if (!distribution.ok) return distribution;
  const { steps, version, warnings } = distribution.value;
  const marks = nodes.map(({ name }) => markCurrentStep(name, settings, version));
  return ok({ steps: [...steps, ...marks], losses: [], warnings });
}
