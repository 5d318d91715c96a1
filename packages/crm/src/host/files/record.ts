/** Brings the baseline up to date without copying anything. */
import { ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import { withConversations } from '../member-command.ts';
import { findFilePeers } from './operations.ts';
import { readFileScope, readServiceFiles } from './scope.ts';
import { surveyServiceFiles } from './service-files.ts';

/** Skips the nodes that are not members. */
export async function recordBaselines(
  shell: CrmShell,
  options: { readonly avoidsSsh?: true } = {},
): Promise<Result<undefined, string>> {
  const list = await readServiceFiles(shell);
  if (!list.ok) return list;
  const files = list.value.files.filter(({ kind }) => kind !== 'program');
  if (files.length === 0) return ok(undefined);
  const scope = await readFileScope(shell, files);
  if (!scope.ok) return scope;
  const absent = list.value.gaps.flatMap(({ node, resource }) => (resource ? [] : node));
  return withConversations(shell, async (conversations) => {
    const peers = await findFilePeers(shell, absent, { ...options, conversations });
    if (!peers.ok) return peers;
    for (const nodes of peers.value) {
      const survey = await surveyServiceFiles(nodes, scope.value);
      if (!survey.ok) return survey;
    }
    return ok(undefined);
  });
}
