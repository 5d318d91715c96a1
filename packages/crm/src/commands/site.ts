/** The `site` level, which manages the tickets that allow this cluster to run resources shared with other sites. */
import { didYouMean } from '@holdfast/base';
import type { TicketState } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import { type Cluster, describeTicketStatus, everyTicket, statusTimeText } from '@holdfast/status';
import { fetchCib } from '../core/cib/change.ts';
import { defineShellCommand, type ShellLevel } from '../core/level.ts';
import {
  askConfirmation,
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../core/shell.ts';

const CHANGES = {
  grant: { values: { granted: 'true' }, done: 'granted to this site' },
  revoke: { values: { granted: 'false' }, done: 'revoked from this site' },
  standby: { values: { standby: 'true' }, done: 'put in standby' },
  activate: { values: { standby: 'false' }, done: 'activated' },
  delete: { values: {}, done: 'deleted from this site' },
} as const;

type Change = keyof typeof CHANGES;
type Action = Change | 'show' | 'time';

const EXIT_NO_SUCH_OBJECT = 105;

export const siteShellLevel: ShellLevel = {
  name: 'site',
  commands: [
    defineShellCommand({
      names: 'ticket',
      help: 'Grants, revokes or shows a ticket at this site.',
      details:
        '"grant" and "revoke" need confirmation or --force. "standby" stops or demotes the dependent resources without fencing, and "activate" ends standby. "delete" revokes the ticket and removes its attributes. "time" prints the time of the last grant. If Booth manages the ticket, use "booth grant" and "booth revoke" instead.',
      arguments: [
        {
          name: 'ACTION',
          kind: ['grant', 'revoke', 'standby', 'activate', 'show', 'time', 'delete'],
        },
        { name: 'TICKET', kind: 'text', isOptional: true, help: 'default for show: all tickets' },
      ],
      run: (shell, { action, ticket }) => runTicketAction(shell, action, ticket),
    }),
  ],
};

async function runTicketAction(
  shell: CrmShell,
  action: Action,
  name: string | undefined,
): Promise<ShellExitCode> {
  if (name === undefined && action !== 'show')
    return reportShellError(
      shell,
      `name the ticket: site ticket ${action} TICKET`,
      SHELL_EXIT_USAGE,
    );
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const cluster = readClusterFromXml(read.value.cib, shell.io.now());
  if (name === undefined) {
    for (const line of describeTicketStatus(cluster)) shell.io.out(`${line}\n`);
    return SHELL_EXIT_OK;
  }
  const tickets = everyTicket(cluster);
  const known = tickets.find(({ id }) => id === name);
  const unknown = known === undefined ? unknownTicketText(name, tickets) : '';
  if (action === 'show' || action === 'time')
    return known === undefined
      ? reportShellError(shell, unknown, EXIT_NO_SUCH_OBJECT)
      : showTicket(shell, known, action);
  if (known === undefined) printShellWarning(shell, unknown);
  return changeTicket(shell, cluster, action, name);
}

function unknownTicketText(name: string, tickets: readonly TicketState[]): string {
  const hint = didYouMean(
    name,
    tickets.map(({ id }) => id),
  );
  return `ticket ${name} has no state at this site, and no constraint names it${hint}`;
}

function showTicket(shell: CrmShell, ticket: TicketState, action: 'show' | 'time'): ShellExitCode {
  const { id, granted, standby, lastGranted } = ticket;
  if (action === 'show') {
    shell.io.out(
      `ticket ${id} is ${granted ? 'granted' : 'revoked'}${standby ? ' [standby]' : ''}\n`,
    );
    return SHELL_EXIT_OK;
  }
  if (lastGranted === undefined)
    return reportShellError(shell, `ticket ${id} has not been granted since this site started`);
  shell.io.out(
    `ticket ${id} last time granted on ${statusTimeText(new Date(1000 * Number(lastGranted)))}\n`,
  );
  return SHELL_EXIT_OK;
}

/** Describes what the operator must confirm, or returns undefined if the change needs no confirmation. */
function riskOf({ cib, tickets }: Cluster, action: Change, name: string): string | undefined {
  if (action === 'grant')
    return `Holdfast cannot check whether another site holds ticket ${name}; if one does, both sites will run its resources`;
  if (action !== 'revoke' && (action !== 'delete' || tickets.get(name)?.granted !== true))
    return undefined;
  const isFencing = cib.configuration.constraints.some(
    (each) => each.kind === 'ticket' && each.ticket === name && each.lossPolicy === 'fence',
  );
  return isFencing
    ? `Revoking ticket ${name} FENCES every node that still runs its resources (loss-policy=fence); "crm site ticket standby ${name}" stops them cleanly first`
    : `Revoking ticket ${name} applies the loss-policy of its constraints to the resources that depend on it`;
}

async function changeTicket(
  shell: CrmShell,
  cluster: Cluster,
  action: Change,
  ticket: string,
): Promise<ShellExitCode> {
  const risk = riskOf(cluster, action, ticket);
  if (risk !== undefined && !(await askConfirmation(shell, `${risk}. Continue?`))) {
    const text = `${risk}. Nothing was changed; to confirm, run crm --force site ticket ${action} ${ticket}`;
    return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
  }
  const { values, done } = CHANGES[action];
  const params = { ticket, values, cleanup: action === 'delete', user: shell.options.user };
  const answer = await callDaemonFromShell(shell, 'ticket.change', params);
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  shell.io.out(`ticket ${ticket} was ${done}\n`);
  for (const warning of answer.value.warnings) printShellWarning(shell, warning);
  return SHELL_EXIT_OK;
}
