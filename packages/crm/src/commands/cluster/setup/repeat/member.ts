/** Handles `init` and `join` on a host that is already a member: compares the given options, and changes nothing. */
import { join } from 'node:path';
import { fail, nodeName, ok, type Result, sameNodeName, shellLine } from '@holdfast/base';
import { WATCHDOG_CONF_PATH } from '@holdfast/bootstrap';
import type { ConfArbitrator, CorosyncConf } from '@holdfast/corosync-conf';
import { ADD_FENCING } from '@holdfast/fencing';
import type { ClusterStatus, RpcFault } from '@holdfast/ipc';
import { readWatchdogSettings } from '@holdfast/watchdog';
import type { ChangeReport, Difference } from '../../../../core/change-report.ts';
import { fetchCibConfiguration } from '../../../../core/cib/change.ts';
import { readSettingsFile } from '../../../../core/settings-file.ts';
import {
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../../core/shell.ts';
import { readOwnCorosyncConf } from '../../../../host/corosync-file.ts';
import { arbitratorDifferences } from '../../arbitrator/comparison.ts';
import { givenSetupAnswers, type NodeOptionsInput } from '../options.ts';
import { interruptedSetupRecord, readSetupConf, readSetupRecord } from '../record.ts';
import { compareFencing } from './fencing.ts';
import { comparableHosts } from './hosts.ts';

export type RepeatableSetupInput = NodeOptionsInput & {
  readonly json: boolean;
  readonly dryRun: boolean;
  readonly force: boolean;
  readonly name?: string | undefined;
  readonly qnetdHostname?: string | undefined;
  readonly arbitrator?: Omit<ConfArbitrator, 'host'>;
};

/** Differences that one command resolves. */
type Mismatch = { readonly differences: readonly Difference[]; readonly fix: string };

/**
 * Reports the options that differ from the running cluster. They are errors only with `--json` or `--dry-run`, because
 * scripts for 0.4.0 and earlier rely on exit code 0 on a member, whatever the options.
 */
export async function compareWithMember(
  shell: CrmShell,
  input: RepeatableSetupInput,
  { node, cluster }: ClusterStatus,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const complain = (text: string, code = SHELL_EXIT_FAILED): ShellExitCode => {
    if (input.json || input.dryRun) return reportShellError(shell, text, code);
    printShellWarning(shell, text);
    return SHELL_EXIT_OK;
  };
  printShellInfo(shell, `${node} is already in cluster ${cluster}; nothing was changed`);
  const given = await givenSetupAnswers(shell, { ...input, address: [] });
  if (!given.ok)
    return complain(`cannot compare the options: ${given.fault.join('; ')}`, SHELL_EXIT_USAGE);
  const read = await fetchCibConfiguration(shell);
  const fencing = read.ok
    ? await compareFencing(shell, read.value.cib, nodeName(node), given.value)
    : fail(read.fault.message);
  if (!fencing.ok) return complain(`cannot compare the options: ${fencing.fault}`);
  const files = await compareFiles(shell, input, node);
  if (!files.ok) return complain(`cannot compare the options: ${files.fault}`);
  const { ids } = fencing.value;
  const edit =
    ids.length === 0 ? ADD_FENCING : `run ${shellLine('crm', 'configure', 'edit', ...ids)}`;
  const codes = [...files.value, { ...fencing.value, fix: edit }]
    .filter(({ differences }) => differences.length > 0)
    .map(({ differences, fix }) => {
      report.differs(differences);
      const options = differences.map(({ setting }) => `--${setting}`).join(', ');
      return complain(`the cluster differs in ${options}; to change it, ${fix}`);
    });
  return codes[0] ?? SHELL_EXIT_OK;
}

/**
 * Refuses `--json` and `--dry-run` on a member whose daemon does not respond, or returns undefined. Without these
 * options, the setup refuses the member's files later, unless it is forced. With `--json`, even `--force` does not
 * replace a member, because automation repeats the options of its first run.
 */
export function refuseStoppedMember(
  shell: CrmShell,
  { json, dryRun, force }: RepeatableSetupInput,
  fault: RpcFault,
): ShellExitCode | undefined {
  if (!json && (!dryRun || force || shell.options.isForced)) return undefined;
  const record = readSetupRecord(shell);
  if (record === undefined || interruptedSetupRecord(shell) !== undefined) return undefined;
  if (readSetupConf(shell) === undefined) return undefined;
  return reportShellDaemonFault(shell, {
    code: fault.code,
    message: `${record.node} is already a cluster node, and comparing the options requires its daemon; run crm cluster start, or crm explain if it is already started`,
  });
}

async function compareFiles(
  shell: CrmShell,
  input: RepeatableSetupInput,
  node: string,
): Promise<Result<readonly Mismatch[], string>> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return own;
  const { qnetdHostname: host, arbitrator } = input;
  const differences =
    host === undefined || arbitrator === undefined
      ? ok([])
      : arbitratorDifferences(own.value, { ...arbitrator, host });
  if (!differences.ok) return differences;
  const path = join(shell.options.root, WATCHDOG_CONF_PATH);
  const numbered = (device: string): string => device.replace(/^\/dev\/watchdog$/, '$&0');
  return ok([
    ...compareIdentity(own.value.conf, input, node),
    {
      differences: differences.value,
      fix: 'use crm cluster init qdevice (docs/operate/quorum.md)',
    },
    {
      differences: differing('watchdog', await watchdogIn(shell, path), input.watchdog, numbered),
      fix: `edit ${path} and run crm cluster restart, or add a watchdog with crm cluster init watchdog`,
    },
  ]);
}

function compareIdentity(
  { totem, nodes }: CorosyncConf,
  input: RepeatableSetupInput,
  node: string,
): readonly Mismatch[] {
  const addresses = nodes.find(({ name }) => sameNodeName(name, node))?.addresses.join();
  const requested = input.address.length === 0 ? undefined : input.address.join();
  return [
    {
      differences: differing('name', totem.clusterName, input.name, String),
      fix: `run ${shellLine('crm', 'cluster', 'rename', input.name ?? '')}`,
    },
    {
      differences: differing('node', node, input.node, (name) => name.toLowerCase()),
      fix: `run ${shellLine('crm', 'cluster', 'remove', node)} on another node, and join again`,
    },
    {
      differences: differing('address', addresses, requested, comparableHosts),
      fix: 'run crm cluster renumber OLD=NEW, or add or remove a link with crm corosync link',
    },
  ];
}

async function watchdogIn(shell: CrmShell, path: string): Promise<string | undefined> {
  const text = await readSettingsFile(shell, path).catch(() => undefined);
  const settings = text === undefined ? undefined : readWatchdogSettings(text, path);
  if (settings?.ok !== true) return undefined;
  const { device } = settings.value;
  return device.kind === 'device' ? device.path : device.kind;
}

function differing(
  setting: string,
  current: string | undefined,
  requested: string | undefined,
  normalize: (value: string) => string,
): readonly Difference[] {
  if (requested === undefined) return [];
  if (current !== undefined && normalize(current) === normalize(requested)) return [];
  return [{ setting, current: current ?? null, requested }];
}
