/** Keeps the images of a version on both nodes under tags of their own, which a pull or a build does not move. */
import { posix } from 'node:path';
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { type ComposeSettings, inspectImages } from '@holdfast/compose';
import { type NodePair, onBothNodes, type RecipeNode } from '../../change/nodes.ts';
import { commandsStep, engineLine, runnerOn } from './host.ts';
import { storePath, type Version } from './versions.ts';
import type { HostStep } from '../common/plan.ts';
import type { ImagesStep } from './images.ts';

type Image = Version['images'][number];

/** The digests of the images that a node has, by name. */
export type Digests = ReadonlyMap<string, string>;

/** `docker image prune -a` leaves an image in use only the tag that sorts last, which must be the user's. */
const REPOSITORY = '0.holdfast.invalid/kept';

export async function readDigests(
  node: RecipeNode,
  { engine }: ComposeSettings,
  names: readonly string[],
): Promise<Result<Digests, string>> {
  if (names.length === 0) return ok(new Map());
  const images = await inspectImages(runnerOn(node), engine, [...new Set(names)]);
  if (!images.ok) return fail(`${node.name}: ${images.fault}`);
  return ok(new Map([...images.value].map(([name, { digest }]) => [name, digest])));
}

/** Finds each image on either node, under its name, its retaining tag or one of `otherNames`. */
export async function retainImagesSteps(
  nodes: NodePair,
  settings: ComposeSettings,
  { images }: Version,
  otherNames: readonly string[] = [],
): Promise<Result<readonly (HostStep | ImagesStep)[], string>> {
  const { engine } = settings;
  const names = [
    ...images.flatMap((each) => [each.name, retainingTag(settings, each)]),
    ...otherNames,
  ];
  const hosts = await onBothNodes(nodes, async (node) => {
    const digests = await readDigests(node, settings, names);
    return digests.ok ? ok({ node: node.name, digests: digests.value }) : digests;
  });
  if (!hosts.ok) return hosts;
  const nameIn = (digests: Digests, image: Image): string | undefined =>
    names.find((name) => digests.get(name) === image.digest);
  for (const image of images) {
    const lacking = hosts.value.find(({ digests }) => isPinned(image) && !digests.has(image.name));
    if (lacking !== undefined)
      return fail(
        `${lacking.node}: an image that is named by its digest cannot be copied; run ${shellLine(engine, 'pull', image.name)} there`,
      );
    if (hosts.value.every(({ digests }) => nameIn(digests, image) === undefined))
      return fail(`neither node has the recorded version of the image ${image.name}`);
  }
  const movable = images.filter((each) => !isPinned(each));
  return ok(
    hosts.value.flatMap(({ node, digests }): readonly (HostStep | ImagesStep)[] => {
      const own = movable.filter((each) => nameIn(digests, each) !== undefined);
      const tags = own.map((each) =>
        engineLine(engine, 'tag', nameIn(digests, each) ?? '', retainingTag(settings, each)),
      );
      const sent = own
        .filter((each) => hosts.value.some((host) => nameIn(host.digests, each) === undefined))
        .map((each) => retainingTag(settings, each));
      return [
        ...(tags.length === 0 ? [] : [commandsStep(node, 'keep the images of this version', tags)]),
        ...(sent.length === 0
          ? []
          : [{ kind: 'images', node, engine, images: [...new Set(sent)] } as const]),
      ];
    }),
  );
}

export function nameImagesStep(
  node: string,
  settings: ComposeSettings,
  { images }: Version,
): HostStep {
  const commands = images
    .filter((each) => !isPinned(each))
    .map((each) => engineLine(settings.engine, 'tag', retainingTag(settings, each), each.name));
  return commandsStep(node, 'give the images their names', commands);
}

/** Returns a command that removes the retaining tags, except for those of `kept`. An image that is in use stays. */
export function releaseImagesCommand(settings: ComposeSettings, kept: readonly Version[]): string {
  const { engine } = settings;
  const tags = kept.flatMap(({ images }) => images.map((each) => retainingTag(settings, each)));
  return [
    engineLine(engine, 'images', '--format', '{{.Repository}}:{{.Tag}}'),
    shellLine('grep', '-F', tagPrefix(settings)),
    ...tags.map((tag) => shellLine('grep', '-vxF', tag)),
    `xargs -r ${engineLine(engine, 'rmi')} || true`,
  ].join(' | ');
}

function retainingTag(settings: ComposeSettings, { digest = '' }: Image): string {
  return `${tagPrefix(settings)}${digest.slice(0, 16)}`;
}

function tagPrefix(settings: ComposeSettings): string {
  return `${REPOSITORY}:${posix.basename(storePath(settings))}.`;
}

/** Such a name cannot be assigned with `tag`, and `save` does not preserve it. */
function isPinned({ name }: Image): boolean {
  return /(^|@)sha256:/.test(name);
}
