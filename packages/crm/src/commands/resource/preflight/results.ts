/** `crm resource preflight`: repeats the checks on all members and shows their results. */
import { fail, ok, type Result } from '@holdfast/base';
import type { Methods, PreflightRecord, RpcFault } from '@holdfast/ipc';
import {
  differingFiles,
  hasPreflightResult,
  migrationObstacles,
  startProblems,
} from '@holdfast/readiness';
import { fetchCib } from '../../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellDaemonFault,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { resolvePrimitives } from '../../../core/cib/resource-names.ts';

type Results = Methods['resource.preflight']['result'];

/** `ids` may name services, groups and clones. If it is empty, the result is undefined, which means all resources. */
export async function selectPrimitives(
  shell: CrmShell,
  ids: readonly string[],
): Promise<Result<readonly string[] | undefined, RpcFault>> {
  const read = await fetchCib(shell);
  if (!read.ok) return read;
  const found = resolvePrimitives(read.value.cib, ids);
  if (!found.ok) return fail({ code: 'failed', message: found.fault });
  const resources = found.value.map(({ attributes }) => attributes['id'] ?? '');
  return ok(ids.length === 0 ? undefined : resources);
}

export async function runPreflight(
  shell: CrmShell,
  resources: readonly string[] | undefined,
  nodes?: readonly string[],
): Promise<Result<Results, RpcFault>> {
  const params = { ...(resources && { resources }), ...(nodes && { nodes }) };
  const results = await callDaemonFromShell(shell, 'resource.preflight', params);
  if (!results.ok) return results;
  for (const { node, reason } of results.value.unanswered)
    printShellWarning(shell, `${node} was not examined: ${reason}`);
  return results;
}

/** Returns the files in which a node differs from any other node. */
export function filesDifferingFrom(
  own: PreflightRecord,
  records: readonly PreflightRecord[],
): PreflightRecord['files'] {
  return records
    .filter(({ resource }) => resource === own.resource)
    .flatMap((other) => differingFiles(own, other));
}

export async function showPreflight(
  shell: CrmShell,
  ids: readonly string[],
  isJson: boolean,
): Promise<ShellExitCode> {
  const resources = await selectPrimitives(shell, ids);
  const results = resources.ok ? await runPreflight(shell, resources.value) : resources;
  if (!results.ok) return reportShellDaemonFault(shell, results.fault);
  const { records, unanswered } = results.value;
  if (records.length === 0)
    printShellInfo(
      shell,
      'nothing was examined; fence devices and resources that are stopped or need no failover are left out',
    );
  const order = records.map(({ resource }) => resource);
  const rows = records
    .toSorted((a, b) => order.indexOf(a.resource) - order.indexOf(b.resource))
    .map((record) => ({ record, problems: problemsOf(record, records) }));
  const lines = rows.flatMap(({ record, problems }) => [
    `${record.resource} on ${record.node}: ${verdictOf(record, problems)}\n`,
    ...[
      ...problems,
      ...migrationObstacles(record, records).map((text) => `warning: ${text}`),
      ...record.unknown.map((text) => `not examined: ${text}`),
    ].map((text) => `  ${text}\n`),
  ]);
  shell.io.out(isJson ? `${JSON.stringify(results.value, null, 2)}\n` : lines.join(''));
  const isGood = unanswered.length === 0 && rows.every(({ problems }) => problems.length === 0);
  return isGood ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

function verdictOf(record: PreflightRecord, problems: readonly string[]): string {
  if (!hasPreflightResult(record)) return 'NO RESULT';
  if (problems.length === 0) return 'no problem found';
  const gaps = record.problems.filter(({ isPartial }) => isPartial === true);
  return problems.length === gaps.length ? 'INCOMPLETE' : 'FAILED';
}

function problemsOf(
  record: PreflightRecord,
  records: readonly PreflightRecord[],
): readonly string[] {
  const differing = filesDifferingFrom(record, records)
    .filter(({ mustMatch }) => mustMatch)
    .map(
      ({ name, path }) =>
        `${path || name} differs between the nodes; see crm resource diff ${record.resource} (files-differ)`,
    );
  return [
    ...startProblems(record).map(({ code, message }) => `${message} (${code})`),
    ...new Set(differing),
  ];
}
