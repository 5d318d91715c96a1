/** Plans what `crm setup remove` does on the hosts once a Compose project has stopped. */
import { fail, ok, shellLine } from '@holdfast/base';
import {
  engineCommand,
  inspectComposeProject,
  MANAGED_PROJECT_LABEL,
  readComposeSettings,
  relocatedStorage,
  saveFilesCommand,
  unlinkCommand,
} from '@holdfast/compose';
import { type NodePair, onBothNodes, runScript } from '../../change/nodes.ts';
import type { RecipeCompletion } from '../common/plan.ts';
import type { ConfiguredPrimitive } from '../common/preparation.ts';
import type { Planned } from '../common/application.ts';
import { commandsStep, directoryOf, engineLine, runnerOn } from './host.ts';
import { releaseImagesCommand } from './retained-images.ts';
import { storePath } from './versions.ts';

/** The engine's volumes stay, because removing one that is still mounted would delete the data. */
export async function composeRemoval(
  nodes: NodePair,
  { parameters }: ConfiguredPrimitive,
): Planned<RecipeCompletion> {
  const settings = readComposeSettings(parameters);
  const { engine, project, volumeDirectory } = settings;
  const reachable = await onBothNodes(nodes, (node) =>
    runScript(node, '"$@"', { args: engineCommand(engine, 'version') }),
  );
  if (!reachable.ok)
    return fail([`${reachable.fault}; start ${engine}, so that the containers can be removed`]);
  const store = storePath(settings);
  const read = await inspectComposeProject(runnerOn(nodes[0]), settings);
  const listed = engineLine(
    engine,
    'ps',
    '-aq',
    '--filter',
    `label=${MANAGED_PROJECT_LABEL}=${project}`,
  );
  const commands = [
    ...(read.ok ? relocatedStorage(read.value, settings) : [])
      .filter(({ kind }) => kind === 'bind')
      .map(({ key, source = key, directory }) => unlinkCommand(source, directory)),
    `${listed} | sed 's/$/ removed/' | xargs -r ${shellLine(...saveFilesCommand(settings, []))}`,
    `${listed} | xargs -r ${engineLine(engine, 'rm')}`,
    releaseImagesCommand(settings, []),
    `rm -rf ${store}/[0-9]* ${store}/current ${store}/pending`,
    `[ ! -d ${store} ] || rmdir --ignore-fail-on-non-empty ${store}`,
  ];
  return ok({
    steps: nodes.map(({ name }) =>
      commandsStep(
        name,
        `remove the stopped containers and the stored versions of ${project}`,
        commands,
      ),
    ),
    warnings:
      volumeDirectory === undefined
        ? []
        : [
            `${engine} compose up would start ${project} with outdated or empty volumes; first copy the current data from the directories volumes, anonymous and binds in ${volumeDirectory}`,
          ],
    summary: [`The files in ${directoryOf(settings)} and the images remain on both nodes.`],
  });
}
