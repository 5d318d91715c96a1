/** Generates the secret of a replication link. A plan contains only a placeholder for it. */
import { randomBytes } from 'node:crypto';
import { fail, ok, type Result } from '@holdfast/base';
import { HIDDEN_DRBD_SECRET } from '@holdfast/drbd';
import type { RecipeNode } from '../../../change/nodes.ts';

/** DRBD accepts at most 63 characters. */
const SECRET_BYTES = 24;
const GENERATED = new RegExp(`shared-secret "[0-9a-f]{${2 * SECRET_BYTES}}"`);

export function generateLinkSecret(): string {
  return randomBytes(SECRET_BYTES).toString('hex');
}

/** Replaces the placeholder with the secret that an earlier step has written to one of the nodes, or with a new one. */
export async function fillLinkSecret(
  nodes: readonly RecipeNode[],
  { path, content }: { readonly path: string; readonly content: string },
): Promise<Result<string, string>> {
  if (!content.includes(HIDDEN_DRBD_SECRET)) return ok(content);
  for (const { name, access } of nodes) {
    const file = await access.readFile(path);
    if (!file.ok) return fail(`${name}: ${file.fault}`);
    const [setting] = GENERATED.exec(file.value?.toString('utf8') ?? '') ?? [];
    if (setting !== undefined) return ok(content.replace(HIDDEN_DRBD_SECRET, setting));
  }
  return ok(content.replace(HIDDEN_DRBD_SECRET, `shared-secret "${generateLinkSecret()}"`));
}
