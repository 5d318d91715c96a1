/** Implements `crm postgres adopt` and `wait`, which also work without access to the other hosts. */
import { sameNodeName } from '@holdfast/base';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import {
  type DatabaseChoice,
  findUnavailable,
  isStopped,
  readDatabase,
  startDatabase,
  stopDatabase,
  waitForStandby,
} from './database.ts';
import { abandonChange } from '../../change/abandon.ts';

export type LossConsent = { readonly acceptDataLoss: boolean };

export async function waitForPostgres(
  shell: CrmShell,
  { resource }: DatabaseChoice,
): Promise<ShellExitCode> {
  const database = await readDatabase(shell, resource);
  if (database.ok && isStopped(database.value))
    printShellWarning(shell, `the database is not running; see crm explain ${database.value.id}`);
  const ready = database.ok ? await waitForStandby(shell, database.value) : database;
  return ready.ok ? SHELL_EXIT_OK : reportShellError(shell, ready.fault);
}

export async function adoptPostgres(
  shell: CrmShell,
  input: DatabaseChoice & LossConsent & { readonly node: string },
): Promise<ShellExitCode> {
  const database = await readDatabase(shell, input.resource);
  if (!database.ok) return reportShellError(shell, database.fault);
  const names = database.value.status.found.nodes.map(({ name }) => name);
  const node = names.find((name) => sameNodeName(name, input.node));
  if (node === undefined)
    return reportShellError(shell, `unknown node ${input.node}; known nodes: ${names.join(', ')}`);
  const unavailable = findUnavailable(database.value, node);
  if (unavailable !== undefined) return reportShellError(shell, unavailable);
  const refusal = await refuseUnacceptedLoss(shell, input, `the copy on ${node}`);
  if (refusal !== undefined) return refusal;
  const stopped = await stopDatabase(shell, database.value);
  const started = stopped.ok ? await startDatabase(shell, stopped.value, node) : stopped;
  if (!started.ok) return reportShellError(shell, started.fault);
  await abandonChange(shell, { kind: 'postgres restore', subject: database.value.id });
  return SHELL_EXIT_OK;
}

/** `--force` does not accept the loss, because scripts pass it to every command. */
async function refuseUnacceptedLoss(
  shell: CrmShell,
  { acceptDataLoss }: LossConsent,
  source: string,
): Promise<ShellExitCode | undefined> {
  const loss = `will lose every commit that ${source} lacks`;
  if (acceptDataLoss || (await shell.io.confirm?.(`The database ${loss}. Continue?`)) === true)
    return undefined;
  const text = `nothing was changed, because the database ${loss}; to confirm, add --accept-data-loss`;
  return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
}
