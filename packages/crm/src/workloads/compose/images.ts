/** Copies container images from one node to the other, without a registry. */
import { fail, ok, type Result } from '@holdfast/base';
import type { ComposeEngine } from '@holdfast/compose';
import { type NodePair, onBothNodes, runScript } from '../../change/nodes.ts';
import { engineLine } from './host.ts';
import type { StepKind } from '../common/workload.ts';

/** Copies container images from `node` to the other node. A rollback leaves them there. */
export type ImagesStep = {
  readonly kind: 'images';
  readonly node: string;
  readonly engine: ComposeEngine;
  readonly images: readonly string[];
};

const PIECE_BYTES = 32 * 1024 * 1024;
const timeoutMs = 60 * 60_000;

const SAVE = 'save --output "$1/image.tar" "$2" >&2 && stat -c %s "$1/image.tar"';
const READ_PIECE = `dd if="$1/image.tar" bs=${PIECE_BYTES} skip="$2" count=1 iflag=fullblock status=none`;
const LOAD = 'load --input "$1/image.tar"';

export const IMAGES: StepKind<ImagesStep> = {
  text: ({ node, images }) => ({
    title: `copy images from ${node} to the other node`,
    details: images,
  }),
  run: ({ nodes }, step) => copyImages(nodes, step),
};

/** Copies the images from the first node to the second. */
export async function copyImages(
  nodes: NodePair,
  { engine, images }: ImagesStep,
): Promise<Result<unknown, string>> {
  for (const image of images) {
    const made = await onBothNodes(nodes, (node) =>
      runScript(node, 'mktemp -d /var/tmp/holdfast-image.XXXXXX'),
    );
    if (!made.ok) return made;
    const directories = [made.value[0].trim(), made.value[1].trim()] as const;
    const copied = await copyImage(nodes, directories, engine, image);
    await onBothNodes(nodes, (node) =>
      runScript(node, 'rm -r -- "$1"', { args: [directories[node === nodes[0] ? 0 : 1]] }),
    );
    if (!copied.ok)
      return fail(`the image ${image} could not be copied through /var/tmp: ${copied.fault}`);
  }
  return ok(undefined);
}

async function copyImage(
  [from, to]: NodePair,
  [source, target]: readonly [string, string],
  engine: ImagesStep['engine'],
  image: string,
): Promise<Result<unknown, string>> {
  const size = await runScript(from, `${engineLine(engine)} ${SAVE}`, {
    args: [source, image],
    timeoutMs,
  });
  if (!size.ok) return size;
  for (let index = 0; index * PIECE_BYTES < Number(size.value); index += 1) {
    const command = ['sh', '-c', READ_PIECE, 'sh', source, String(index)];
    const piece = await from.access.run(command, { timeoutMs });
    if (!piece.ok) return fail(`${from.name}: ${piece.fault}`);
    const { code, stdout: input, stderr } = piece.value;
    if (code !== 0) return fail(`${from.name}: ${stderr.trim()}`);
    const added = await runScript(to, 'cat >>"$1/image.tar"', { args: [target], input, timeoutMs });
    if (!added.ok) return added;
  }
  return runScript(to, `${engineLine(engine)} ${LOAD}`, { args: [target], timeoutMs });
}
