/** Finds the file in which a node defines a DRBD resource. */
import { fail, ok, type Result } from '@holdfast/base';
import { type RecipeNode, runScript } from '../../change/nodes.ts';
import { resourceFile } from './drbd.ts';

/** `text` may contain the secret of the replication link. */
export type ResourceFile = { readonly path: string; readonly text: string };

/** A symbolic link is resolved, so that replacing the file keeps the link. */
const LOCATE = String.raw`file=$(drbdadm dump "$1" 2>/dev/null | sed -n 's/^# defined at \(.*\):[0-9]*$/\1/p')
[ -n "$file" ] || file=$2
cd /etc && readlink -m -- "$file"`;

export async function readResourceFile(
  node: RecipeNode,
  resource: string,
): Promise<Result<ResourceFile, string>> {
  const located = await runScript(node, LOCATE, { args: [resource, resourceFile(resource)] });
  if (!located.ok) return located;
  const path = located.value.trimEnd().split('\n').at(-1) ?? '';
  const file = await node.access.readFile(path);
  if (!file.ok) return fail(`${node.name}: ${file.fault}`);
  if (file.value === undefined)
    return fail(`${node.name}: no file defines ${resource}; see drbdadm dump ${resource}`);
  const text = file.value.toString('utf8');
  return file.value.equals(Buffer.from(text))
    ? ok({ path, text })
    : fail(`${node.name}: ${path} is not valid UTF-8; convert it with iconv`);
}
