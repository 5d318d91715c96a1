/** `crm report`: collects troubleshooting data from all nodes, with secrets removed. */
import { rmSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, type Result } from '@holdfast/base';
import {
  type ClusterHost,
  type ClusterHostAnswer,
  findClusterHosts,
  selectClusterHosts,
} from '../../host/cluster-hosts.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import {
  REPORT_OVERVIEW_FILE,
  archivePath,
  copyReport,
  directoryPath,
  packReport,
  unpackNodeReport,
  writeReportTexts,
} from './archive.ts';
import { collectClusterTexts } from './cluster-texts.ts';
import { collectHostTexts } from './host-texts.ts';
import { collectReportSecrets } from './known-secrets.ts';
import { createRedactor, type Redactor } from './redaction.ts';
import { parseReportWindow, type ReportWindow } from './time-window.ts';
import { runOnMember } from '../../host/member-command.ts';

export type ReportRequest = {
  /** Archive path: `-` for standard output, or undefined for a new file in the current directory. */
  readonly file: string | undefined;
  readonly from: string | undefined;
  readonly to: string | undefined;
  readonly isSingleNode: boolean;
  /** The other nodes to query. If empty, all are queried. */
  readonly nodes: readonly string[];
  readonly isDirectory: boolean;
};

/** Generous timeout, because a node may have large logs and a slow disk. */
const NODE_MS_MAX = 5 * 60_000;

const AS_ARCHIVE = { pathOf: archivePath, save: packReport };
const AS_DIRECTORY = { pathOf: directoryPath, save: copyReport };

export async function makeClusterReport(
  shell: CrmShell,
  order: ReportRequest,
): Promise<ShellExitCode> {
  const window = parseReportWindow(order.from, order.to, shell.io.now());
  if (!window.ok) return reportShellError(shell, window.fault, SHELL_EXIT_USAGE);
  const fault = await requestFault(shell, order);
  if (fault !== undefined) return reportShellError(shell, fault, SHELL_EXIT_USAGE);
  const { pathOf, save } = order.isDirectory ? AS_DIRECTORY : AS_ARCHIVE;
  const name = `crm-report-${stamp(shell.io.now())}`;
  const path = pathOf(name, order.file);
  if (!path.ok) return reportShellError(shell, path.fault);
  const parent = await mkdtemp(join(tmpdir(), 'holdfast-report-'));
  try {
    const others = await collect(shell, join(parent, name), order, window.value);
    const isPiped = order.file === '-';
    const file = isPiped ? join(parent, 'report') : path.value;
    const packed = await save(parent, name, file);
    if (!packed.ok) return reportShellError(shell, packed.fault);
    if (isPiped) shell.io.outBytes(await readFile(file));
    else shell.io.out(`${file}\n`);
    for (const { host, answer } of others)
      if (!answer.ok)
        printShellWarning(shell, `no data collected from ${host.name}: ${answer.fault}`);
    if (!isPiped)
      printShellInfo(shell, 'passwords and keys were removed; review the report before sharing it');
    return SHELL_EXIT_OK;
  } finally {
    // Remove the directory synchronously, because the program is about to exit if the reader has closed the pipe.
    rmSync(parent, { recursive: true, force: true });
  }
}

async function requestFault(
  shell: CrmShell,
  { file, nodes, isDirectory }: ReportRequest,
): Promise<string | undefined> {
  if (isDirectory && file === '-') return 'a directory cannot be written to standard output';
  if (nodes.length === 0) return undefined;
  const hosts = await findClusterHosts(shell, nodes);
  return hosts.ok ? undefined : hosts.fault;
}

function stamp(nowMs: number): string {
  return new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '');
}

/** Fills the report directory, and returns the result for each of the other nodes. */
async function collect(
  shell: CrmShell,
  folder: string,
  { isSingleNode, nodes }: ReportRequest,
  window: ReportWindow,
): Promise<readonly ClusterHostAnswer<void>[]> {
  const live = await callDaemonFromShell(shell, 'cib.query', {});
  const cib = live.ok ? live.value.xml : undefined;
  const secrets = await collectReportSecrets(shell, cib);
  const clean = createRedactor(secrets.values, secrets.privateNames, secrets.hidden);
  const hosts = await findClusterHosts(shell);
  const all = hosts.ok ? hosts.value : [];
  const self = all.find(({ isLocal }) => isLocal)?.name ?? hostname();
  const chosen = selectClusterHosts(all, nodes);
  const others =
    isSingleNode || !chosen.ok
      ? []
      : await collectFromOthers(shell, chosen.value, { folder, window, clean });
  const texts = [
    ...(await collectClusterTexts(shell)),
    ...(cib === undefined ? [] : [{ name: 'cib.xml', text: cib }]),
    ...(await collectHostTexts(shell.options.root, window)),
  ];
  await writeReportTexts(join(folder, self), texts, clean);
  const status = texts.find(({ name }) => name === 'status.txt')?.text ?? '';
  const overview = overviewOf(self, others, window, status);
  await writeReportTexts(folder, [{ name: REPORT_OVERVIEW_FILE, text: overview }], clean);
  return others;
}

type Collection = {
  readonly folder: string;
  readonly window: ReportWindow;
  readonly clean: Redactor;
};

function collectFromOthers(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  { folder, window, clean }: Collection,
): Promise<readonly ClusterHostAnswer<void>[]> {
  const [from, to] = [window.fromMs, window.toMs].map((ms) => new Date(ms).toISOString());
  const words = ['report', '--single-node', '--from', from ?? '', '--to', to ?? '', '-'];
  const others = hosts.filter(({ isLocal }) => !isLocal);
  const collect = async (host: ClusterHost): Promise<Result<void, string>> => {
    const end = await runOnMember(shell, host, { words, timeoutMs: NODE_MS_MAX });
    if (!end.ok) return end;
    const { code, stdout, stderr } = end.value;
    if (code !== 0) return fail(`crm report failed on that node: ${stderr.trim()}`);
    return unpackNodeReport(join(folder, host.name), stdout, clean);
  };
  return Promise.all(others.map(async (host) => ({ host, answer: await collect(host) })));
}

const CONTENTS = `In the directory of each node:
  status.txt, configuration.crm, cib.xml   the cluster as this node sees it
  verify.txt                               configuration errors and warnings
  decisions.txt                            reasons for each resource's placement
  history.txt                              scheduler decisions made on this node
  fences.txt, fencing.txt                  fencing history and fencing paths
  var/log/holdfast, journal.txt            logs for the time window
  etc, var/lib/holdfast                    cluster configuration and state files
  system.txt, disks.txt, network.txt, clock.txt, processes.txt
`;

function overviewOf(
  self: string,
  others: readonly ClusterHostAnswer<void>[],
  { fromMs, toMs }: ReportWindow,
  status: string,
): string {
  const lines = others.map(
    ({ host, answer }) => `  ${host.name}: ${answer.ok ? 'collected' : `MISSING, ${answer.fault}`}`,
  );
  return [
    `Logs from ${new Date(fromMs).toISOString()} to ${new Date(toMs).toISOString()}`,
    '',
    'Nodes:',
    `  ${self}: collected locally`,
    ...lines,
    '',
    CONTENTS,
    `The cluster as ${self} sees it:`,
    status,
  ].join('\n');
}
