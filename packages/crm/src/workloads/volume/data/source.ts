/** Chooses the node whose files are copied. A wrong guess would serve a fresh installation instead of the data. */
import { fail, ok, type Result } from '@holdfast/base';
import { formatVolumeBytes } from '../text.ts';
import { digestData, hasFiles, type NodeData, total } from './inspect.ts';

type Hints = { readonly copyFrom: string | undefined; readonly activeOn: readonly string[] };

/** The first node is preferred if the choice makes no difference. */
export async function chooseSource(
  pair: readonly [NodeData, NodeData],
  { copyFrom, activeOn }: Hints,
): Promise<Result<NodeData, string>> {
  if (copyFrom !== undefined) return namedSource(pair, copyFrom);
  const [first, second] = pair.filter(({ originals }) => originals.some(hasFiles));
  const running = pair.filter(({ node }) => activeOn.includes(node.name));
  const [preferred = pair[0]] = running;
  if (second === undefined) return ok(first ?? preferred);
  // A package starts its service on the new node, while the user may already have stopped the real one.
  if (await areIdentical(pair)) return ok(preferred);
  return fail(
    `both nodes have files, and they differ: ${pair.map(describeData).join('; ')}; name the node with your data in --copy-from NODE`,
  );
}

export function describeData(data: NodeData): string {
  const paths = data.originals.filter(hasFiles).map(({ from }) => from);
  return `${paths.join(', ')} on ${data.node.name} (${total(data, 'inodes')} files and directories, ${formatVolumeBytes(total(data, 'bytes'))})`;
}

function namedSource(pair: readonly NodeData[], name: string): Result<NodeData, string> {
  const named = pair.find(({ node }) => node.name === name);
  if (named === undefined)
    return fail(`--copy-from ${name}: expected ${pair.map(({ node }) => node.name).join(' or ')}`);
  if (named.originals.some(hasFiles)) return ok(named);
  return fail(
    `--copy-from ${name}: that node has no files to copy; check the node and --mount, or omit the option`,
  );
}

async function areIdentical([one, other]: readonly [NodeData, NodeData]): Promise<boolean> {
  if (total(one, 'inodes') !== total(other, 'inodes')) return false;
  const [first, second] = await Promise.all([digestData(one), digestData(other)]);
  return first !== undefined && first === second;
}
