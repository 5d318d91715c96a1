/** Finds a PostgreSQL resource in the cluster's status, and stops it, starts it and waits for it. */
import { fail, formatAgentName, ok, type Result, shellLine } from '@holdfast/base';
import type { CrmStatus, ChangeIdentity } from '@holdfast/crm-status';
import { type ClusterNode, everyResourcePart, instanceParameters } from '@holdfast/status';
import type { CrmShell } from '../../core/shell.ts';
import { followProgress, type Progress } from '../../change/progress.ts';
import { findFailure, nodeWithRole } from '../common/readiness.ts';
import { runCrmCommands, stopAndWait } from '../common/resources.ts';
import type { StepResult } from '../common/host-steps.ts';
import { readCrmStatus } from '../../core/status.ts';

export type Database = {
  readonly id: string;
  readonly clone: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly pgdata: string;
  readonly user: string;
  readonly primary: string | undefined;
  readonly status: CrmStatus;
};

export type DatabaseChoice = { readonly resource?: string | undefined };

const STALL_MS = 6 * 60_000;
/** The agent's warnings about a job in progress, and about an adoption that cannot succeed. */
const WORKING = /is being (started|recovered)|is recovering|has paused/;
const NO_DATABASE = 'no database to adopt';
const FAILED = new RegExp(`the recovery failed|${NO_DATABASE}`);

/** Fails if the cluster would not act on a request to stop or start the resource. */
export async function readDatabase(
  shell: CrmShell,
  resource: string | undefined,
): Promise<Result<Database, string>> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return fail(status.fault.message);
  const { found } = status.value;
  const all = found.resources.flatMap((top) => {
    const part = everyResourcePart([top]).find(
      ({ agent, isRemoved }) =>
        agent !== undefined && !isRemoved && formatAgentName(agent) === 'ocf:holdfast:postgres',
    );
    return part === undefined ? [] : [{ id: part.xmlId, clone: top.xmlId, part }];
  });
  if (all.length === 0) return fail('no resource uses the agent ocf:holdfast:postgres');
  const [chosen, other] = all.filter(({ id, clone }) => [undefined, id, clone].includes(resource));
  if (chosen === undefined || other !== undefined)
    return fail(`--resource must be one of: ${all.map(({ id }) => id).join(', ')}`);
  const { id, clone, part } = chosen;
  if (!part.isManaged || found.nodes.some(({ isMaintenance }) => isMaintenance))
    return fail(`${id} is unmanaged or in maintenance; see crm explain ${id}`);
  const primary = nodeWithRole(found, id, 'Promoted');
  const parameters = Object.fromEntries(instanceParameters(found, part, primary));
  const { pgdata = '', user = 'postgres' } = parameters;
  return ok({ id, clone, parameters, pgdata, user, primary: primary?.name, status: status.value });
}

/** Returns the identity of `crm postgres VERB ARGS…`. */
export function databaseChange(
  { id }: Database,
  verb: string,
  args: readonly string[],
): ChangeIdentity {
  const command = shellLine('crm', 'postgres', verb, ...args, '--resource', id);
  return { kind: `postgres ${verb}`, subject: id, command };
}

export function recordOf(
  { id, status }: Database,
  node: string,
  name: 'data' | 'adopt',
): string | undefined {
  return status.found.nodeByName.get(node)?.attributes.get(`postgres-${id}-${name}`);
}

export function recordCommand(
  { id }: Pick<Database, 'id'>,
  node: string,
  name: 'data' | 'adopt',
  value: string,
): readonly string[] {
  return ['node', 'attribute', node, 'set', `postgres-${id}-${name}`, value];
}

/** Returns the commands that withdraw every adoption that has not been completed. */
export function withdrawalCommands(database: Database): readonly (readonly string[])[] {
  return database.status.found.nodes
    .filter(({ name }) => recordOf(database, name, 'adopt') === 'true')
    .map(({ name }) => recordCommand(database, name, 'adopt', 'false'));
}

export function findUnavailable({ status }: Database, node: string): string | undefined {
  const found = status.found.nodeByName.get(node);
  return found?.isOnline === true && !found.isStandby
    ? undefined
    : `${node} is offline or in standby; start it, or run crm node online ${node}`;
}

/** Returns the state after the stop, because the primary may have changed until then. */
export async function stopDatabase(
  shell: CrmShell,
  { id, clone }: Database,
): Promise<Result<Database, string>> {
  shell.io.out(`Stopping ${clone} …\n`);
  const stopped = await stopAndWait(shell, [clone], [id]);
  return stopped.ok ? readDatabase(shell, id) : stopped;
}

/** Starts the resource and waits for a primary. If `adopted` is given, that node's copy replaces all others. */
export async function startDatabase(
  shell: CrmShell,
  database: Database,
  adopted?: string,
): Promise<StepResult> {
  const { clone } = database;
  shell.io.out(`Starting ${clone} …\n`);
  const started = await runCrmCommands(shell, [
    ...withdrawalCommands(database),
    ...(adopted === undefined ? [] : [recordCommand(database, adopted, 'adopt', 'true')]),
    ['resource', 'cleanup', clone],
    ['resource', 'start', clone],
  ]);
  if (!started.ok) return started;
  const promoted = await waitUntil(shell, database, 'a promotion', ({ primary }) =>
    primary === undefined ? undefined : `The primary runs on ${primary}.`,
  );
  if (promoted.ok || adopted === undefined || !promoted.fault.includes(NO_DATABASE))
    return promoted;
  // The adoption would keep the other nodes from being promoted.
  const withdrawn = await runCrmCommands(shell, [
    recordCommand(database, adopted, 'adopt', 'false'),
  ]);
  return withdrawn.ok
    ? fail(`${adopted} has ${NO_DATABASE}; the other copies remain valid`)
    : promoted;
}

export function waitForStandby(shell: CrmShell, database: Database): Promise<StepResult> {
  return waitUntil(shell, database, 'a standby', (current) => {
    const { id, primary, status } = current;
    const isReady = ({ name, running, attributes }: ClusterNode): boolean =>
      name !== primary &&
      recordOf(current, name, 'data') === 'complete' &&
      running.some(({ xmlId }) => xmlId === id) &&
      Number(attributes.get(`master-${id}`)) > 0;
    const standby = primary === undefined ? undefined : status.found.nodes.find(isReady);
    return standby && `The standby on ${standby.name} can take over.`;
  });
}

/** Like `waitForStandby`, for the `wait` of a change. */
export async function followStandby(
  shell: CrmShell,
  database: Database,
): Promise<Result<string, string>> {
  const ready = await waitForStandby(shell, database);
  return ready.ok ? ok('') : ready;
}

export function isStopped({ id, status: { found, cluster } }: Database): boolean {
  return (
    cluster.controller === 'idle' &&
    !found.nodes.some(({ running }) => running.some(({ xmlId }) => xmlId === id))
  );
}

/** Waits until `check` returns a sentence, and prints it. A recovery or a copy may take any time. */
export async function waitUntil(
  shell: CrmShell,
  { id }: Database,
  subject: string,
  check: (database: Database) => string | undefined,
): Promise<StepResult> {
  let position = 0;
  const result = await followProgress(shell, STALL_MS, async (): Promise<Progress<string>> => {
    const current = await readDatabase(shell, id);
    if (!current.ok) return { kind: 'failed', error: current.fault };
    const { cluster, found } = current.value.status;
    const value = check(current.value);
    if (value !== undefined && cluster.controller === 'idle') return { kind: 'done', value };
    const warnings = (cluster.resourceWarnings ?? []).filter(
      ({ resource }) => resource.replace(/:\d+$/, '') === id,
    );
    const working = warnings.find(({ message }) => WORKING.test(message));
    const failure = warnings.find(({ message }) => FAILED.test(message));
    const warning = failure ?? working ?? warnings[0];
    const text =
      warning === undefined
        ? (findFailure(found, [id]) ?? `waiting for ${subject}`)
        : `${warning.node}: ${warning.message}`;
    if (failure !== undefined) return { kind: 'failed', error: text };
    if (working !== undefined) position += 1;
    return { kind: 'pending', text, position };
  });
  if (result.ok) shell.io.out(`${result.value}\n`);
  return result;
}
