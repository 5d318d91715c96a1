/** Brings the baseline up to date without copying anything. */
import { fail, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import { findClusterHosts } from '../cluster-hosts.ts';
import { memberFileNode } from './operations.ts';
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
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const own = hosts.value.find(({ isLocal }) => isLocal);
  if (own === undefined) return fail('this host is not a node of the cluster');
  const absent = list.value.gaps.flatMap(({ node, resource }) => (resource ? [] : node));
  for (const host of hosts.value.filter((each) => each !== own && !absent.includes(each.name))) {
    const nodes = [memberFileNode(shell, own), memberFileNode(shell, host, options)] as const;
    const survey = await surveyServiceFiles(nodes, scope.value);
    if (!survey.ok) return survey;
  }
  return ok(undefined);
}
