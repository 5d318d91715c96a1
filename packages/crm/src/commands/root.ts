/** The top level of the shell: status, verify, explain and options. All other commands are in sublevels. */
import { ok, type Result } from '@holdfast/base';
import { type CibFault, describeCibFault, readConfiguration, type XmlElement } from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { type CrmStatusInput, STATUS_ARGUMENTS, STATUS_OPTIONS } from '@holdfast/crm-status';
import { EXPLAIN_TOPIC_HELP, type ExplainInput } from '../core/explain-topics.ts';
import { fetchCib } from '../core/cib/change.ts';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  printShellWarning,
} from '../core/shell.ts';
import {
  defineFreeShellCommand,
  defineShellCommand,
  JSON_OPTION,
  type ShellLevel,
} from '../core/level.ts';
import { analyzeCommand } from './analyze/definition.ts';
import { optionsCommand } from './options.ts';
import { reportCommand } from './report/command.ts';
import { SIMULATE_OPTIONS } from './simulate/table.ts';
import { printResourceWarnings } from '../core/draft/resource-warnings.ts';
import { verifyAgentSetup } from './configure/verify-agents.ts';
import { cibFaultsWithArbitrator, verifyCibWithFencing } from '@holdfast/fencing';

export const rootLevel: ShellLevel = {
  name: 'root',
  commands: [
    defineShellCommand({
      names: 'status st',
      help: 'Shows the cluster status.',
      arguments: STATUS_ARGUMENTS,
      options: STATUS_OPTIONS,
      run: showStatus,
    }),
    defineFreeShellCommand({
      names: 'verify',
      usage: 'verify [scores]',
      help: 'Checks the configuration for errors.',
      arguments: [{ name: 'SCORES', kind: ['scores'], isOptional: true }],
      most: 1,
      run: async (shell, [scores]) => {
        const code = await verifyLive(shell);
        return (scores === 'scores' && (await runSimulate(shell, ['--format', 'scores']))) || code;
      },
    }),
    defineFreeShellCommand({
      names: 'simulate',
      help: 'Shows the transition the scheduler would run, and the resulting status.',
      options: SIMULATE_OPTIONS,
      run: runSimulate,
    }),
    analyzeCommand,
    defineShellCommand({
      names: 'explain',
      help: 'Explains the state of a resource, a node or the cluster, and how to change it.',
      details: Object.entries(EXPLAIN_TOPIC_HELP)
        .map(([topic, help]) => `"explain ${topic}" shows ${help}.`)
        .join(' '),
      arguments: [
        {
          name: 'SUBJECT',
          kind: 'explain-subject',
          help: 'a resource, a node, or a topic: fence, quorum, stop, commit, failover, readiness, wait',
        },
        {
          name: 'NAME',
          kind: 'explain-name',
          isOptional: true,
          help: 'the node that the topic applies to; for stop, a node or a resource',
        },
      ],
      options: [
        {
          name: '--topic',
          help: 'treat SUBJECT as a topic, even if a resource or node has that name',
        },
        { name: '--all', help: 'show all scores and actions, and the recorded history' },
        {
          name: '--at',
          value: { name: 'TIME', kind: 'text' },
          help: 'explain the decision in effect at the given time: 21:02, 2h (ago) or "2026-12-21 10:30"',
        },
        JSON_OPTION,
      ],
      run: explain,
    }),
    reportCommand,
    optionsCommand,
  ],
};

/** Loads the status command on demand, like the scheduler. */
async function showStatus(shell: CrmShell, input: CrmStatusInput): Promise<ShellExitCode> {
  const { runStatusCommand } = await import('./status/command.ts');
  return runStatusCommand(shell, input);
}

/** Loads the scheduler on demand, so that `crm status` does not have to load it. */
async function runSimulate(shell: CrmShell, words: readonly string[]): Promise<ShellExitCode> {
  const { runSimulateCommand: simulate } = await import('./simulate/command.ts');
  return simulate(shell, words);
}

/** Verifies the configuration. The exit code is 78 if there are errors, and 0 if there are only warnings. */
async function verifyLive(shell: CrmShell): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const faults = await liveFaults(shell, read.value.cib);
  if (!faults.ok) return reportShellDaemonFault(shell, faults.fault);
  for (const fault of faults.value) {
    if (fault.severity === 'error') reportShellError(shell, describeCibFault(fault));
    else printShellWarning(shell, describeCibFault(fault));
  }
  if (shell.cibFile === undefined) await printResourceWarnings(shell, read.value.cib);
  return faults.value.some(({ severity }) => severity === 'error') ? 78 : SHELL_EXIT_OK;
}

type Faults = Promise<Result<readonly CibFault[], RpcFault>>;

/** Without a daemon, a CIB file gets only the checks that need no cluster. */
async function fileFaults(shell: CrmShell, cib: XmlElement): Faults {
  const { hasClusterArbitrator } = await import('../host/corosync-file.ts');
  return ok(cibFaultsWithArbitrator(verifyCibWithFencing(cib), await hasClusterArbitrator(shell)));
}

async function liveFaults(shell: CrmShell, cib: XmlElement): Faults {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return shell.cibFile === undefined ? status : fileFaults(shell, cib);
  const { configuration } = readConfiguration(cib);
  const { exposedRingAddresses } = await import('@holdfast/findings/producers');
  const ringAddresses = exposedRingAddresses(status.value);
  return ok([
    ...cibFaultsWithArbitrator(
      verifyCibWithFencing(cib, { ringAddresses }),
      status.value.quorum.device !== null,
    ),
    ...(await verifyAgentSetup(shell, configuration, status.value)),
  ]);
}

async function explain(shell: CrmShell, input: ExplainInput): Promise<ShellExitCode> {
  const { runExplainCommand } = await import('./explain/command.ts');
  return runExplainCommand(shell, input);
}
