/** Gives a replacement node the files, the images and the stored versions of a Compose project. */
import { fail, ok } from '@holdfast/base';
import { readComposeSettings } from '@holdfast/compose';
import { planDistribution } from './distribute.ts';
import type { Container } from './existing.ts';
import { enableEngineSteps, inspectAll, readProject } from './host.ts';
import { releaseSteps } from './release.ts';
import { storePath } from './versions.ts';
import {
  type ConfiguredPrimitive,
  copyDifferingFiles,
  type Preparation,
  type Replacement,
} from '../common/preparation.ts';

export async function prepareCompose(
  { nodes }: Replacement,
  { parameters }: ConfiguredPrimitive,
): Promise<Preparation> {
  const [survivor, node] = nodes;
  const settings = readComposeSettings(parameters);
  const containers = await inspectAll<Container>(node, settings.engine, 'container');
  if (!containers.ok) return fail([containers.fault]);
  const project = await readProject(survivor, settings);
  if (!project.ok) return project;
  const distribution = await planDistribution(nodes, settings, project.value);
  if (!distribution.ok) return distribution;
  const release = await releaseSteps(node, settings, containers.value);
  if (!release.ok) return fail([release.fault]);
  const versions = await copyDifferingFiles(nodes, storePath(settings));
  if (!versions.ok) return versions;
  const { isInstalled, warnings } = distribution.value;
  const steps = [
    ...(await enableEngineSteps(node, settings.engine)),
    ...release.value,
    ...versions.value.steps,
    ...(isInstalled ? [] : distribution.value.steps),
  ];
  return ok({ steps, losses: [], warnings });
}
