/**
 * Implements `cluster init watchdog`. The arbitrator comes first, so that no watchdog resets the survivor of a failure,
 * and the fencing levels come last. Every step can be repeated, and leaves a cluster that fences with its devices.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, ok, type Result } from '@holdfast/base';
import { changeCib, fetchCibConfiguration, sameConfiguration } from '../../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import {
  type OwnCorosyncConf,
  readOwnCorosyncConf,
  SHELL_EXIT_NO_INPUT,
} from '../../../host/corosync-file.ts';
import { setUpArbitrator } from '../arbitrator/configure.ts';
import type { RequestedArbitrator } from '../arbitrator/enroll.ts';
import { withWatchdogLevels } from './levels.ts';
import type { ChangeReport } from '../../../core/change-report.ts';
import { arbitratorDifferences } from '../arbitrator/comparison.ts';

type WatchdogRequest = {
  readonly arbitrator: RequestedArbitrator | undefined;
  readonly device: string | undefined;
  readonly isDryRun: boolean;
};

type Armed = { readonly code: ShellExitCode; readonly wasArmed?: boolean };

const CONSEQUENCES = `A watchdog resets its node if the daemon fails, or if the node loses both its peers and the arbitrator.
A watchdog level also turns off some shortcuts of a failover; see docs/operate/watchdog.md.
`;

/** A new arbitrator needs some time to give its vote. */
const VOTE_WAIT = { tries: 120, pauseMs: 500 };

export async function setUpWatchdogLevel(
  shell: CrmShell,
  { arbitrator, device, isDryRun }: WatchdogRequest,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return reportShellError(shell, own.fault, SHELL_EXIT_NO_INPUT);
  const { conf } = own.value;
  const nodes = conf.nodes.map(({ name }) => name);
  if (nodes.length < 3 && (arbitrator ?? conf.quorum.device?.net?.host) === undefined) {
    const text =
      'init watchdog: two nodes need an arbitrator; run "systemctl enable --now holdfast-arbiter" on a third host, and add --qnetd-hostname HOST';
    return reportShellError(shell, text, SHELL_EXIT_USAGE);
  }
  const checked = await checkCluster(shell, nodes, device);
  if (!checked.ok) return checked.fault;
  shell.io.out(CONSEQUENCES);
  const added = await addArbitrator(shell, own.value, { arbitrator, isDryRun }, report);
  if (added !== SHELL_EXIT_OK) return added;
  if (!checked.value.isComplete) report.changed();
  return isDryRun ? SHELL_EXIT_OK : addLevels(shell, nodes, device);
}

/** A dry run does not contact the arbitrator, so that the watchdogs can be checked before it exists. */
async function addArbitrator(
  shell: CrmShell,
  own: OwnCorosyncConf,
  { arbitrator, isDryRun }: Omit<WatchdogRequest, 'device'>,
  report: ChangeReport,
): Promise<ShellExitCode> {
  if (arbitrator === undefined) return SHELL_EXIT_OK;
  if (!isDryRun) return setUpArbitrator(shell, { arbitrator, isDryRun, isForced: false }, report);
  const differences = arbitratorDifferences(own, arbitrator);
  if (!differences.ok) return reportShellError(shell, differences.fault);
  report.differs(differences.value);
  if (differences.value.length > 0) report.changed();
  return SHELL_EXIT_OK;
}

async function checkCluster(
  shell: CrmShell,
  nodes: readonly string[],
  device: string | undefined,
): Promise<Result<{ readonly isComplete: boolean }, ShellExitCode>> {
  const read = await fetchCibConfiguration(shell);
  if (!read.ok) return fail(reportShellDaemonFault(shell, read.fault));
  const planned = withWatchdogLevels(read.value.cib, nodes);
  if (!planned.ok) reportShellError(shell, planned.fault);
  const checks: Armed[] = [];
  for (const node of nodes) checks.push(await arm(shell, node, device, true));
  if (!planned.ok || checks.some(({ code }) => code !== SHELL_EXIT_OK))
    return fail(reportShellError(shell, 'nothing was changed'));
  const areArmed = checks.every(({ wasArmed }) => wasArmed !== false);
  return ok({ isComplete: areArmed && sameConfiguration(read.value.cib, planned.value) });
}

async function addLevels(
  shell: CrmShell,
  nodes: readonly string[],
  device: string | undefined,
): Promise<ShellExitCode> {
  let code = SHELL_EXIT_OK;
  for (const node of nodes) code ||= (await arm(shell, node, device, false)).code;
  code ||= await changeCib(shell, (cib) => withWatchdogLevels(cib, nodes));
  if (code !== SHELL_EXIT_OK)
    return reportShellError(shell, 'the setup is incomplete; fix the cause and repeat it', code);
  shell.io.out(
    'The watchdog is the last fencing level. Test it with: crm cluster rehearse --power-cycle\n',
  );
  return code;
}

async function arm(
  shell: CrmShell,
  node: string,
  device: string | undefined,
  dry: boolean,
): Promise<Armed> {
  const params = { node, dry, user: shell.options.user, ...(device !== undefined && { device }) };
  for (let tries = 1; ; tries += 1) {
    const answer = await callDaemonFromShell(shell, 'watchdog.arm', params);
    if (answer.ok) {
      shell.io.out(`${node}: ${answer.value.outcome}\n`);
      return { code: SHELL_EXIT_OK, wasArmed: answer.value.wasArmed };
    }
    const { fault } = answer;
    if (fault.code !== 'not-ready' || tries >= VOTE_WAIT.tries)
      return {
        code: reportShellDaemonFault(shell, { ...fault, message: `${node}: ${fault.message}` }),
      };
    await sleep(VOTE_WAIT.pauseMs);
  }
}
