/** `crm web heartbeat`. */
import { rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { SMALL_FILE_BYTES_MAX } from '@holdfast/base/input-files';
import { installedCommand } from '@holdfast/base/installation';
import {
  type HeartbeatSettings,
  parseHeartbeatSettings,
  readHeartbeatSettings,
  readWebSettings,
  type WebSettings,
  webPaths,
} from '@holdfast/web-settings';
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
import { writeHostFile } from '../../host/replace-file.ts';
import { runHostProgram } from '../../host/run-program.ts';
import { applySettings, secretRights } from './enable.ts';
import { findWebAccount, startWebProcess } from './process.ts';
import type { ChangeReport } from '../../core/change-report.ts';
import { heartbeatDifferences, upToDateWebProcess } from './comparison.ts';

type HeartbeatInput = {
  readonly url: string | undefined;
  readonly format: string | undefined;
  readonly site: string | undefined;
  readonly interval: number | undefined;
  readonly ca: string | undefined;
  readonly off: boolean;
  readonly dryRun: boolean;
};

const NOT_ENABLED = 'the web process sends the heartbeat; run crm web enable first';

export async function runHeartbeatCommand(
  shell: CrmShell,
  input: HeartbeatInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const wanted = await readWanted(shell, input);
  if (!wanted.ok) return reportShellError(shell, `heartbeat: ${wanted.fault}`, SHELL_EXIT_USAGE);
  if (input.off || wanted.value !== undefined) {
    const stored = await update(shell, wanted.value, input.dryRun, report);
    if (!stored.ok) return reportShellError(shell, stored.fault);
    const verb = input.dryRun ? 'would be' : 'is';
    printShellInfo(shell, `the heartbeat of this node ${verb} ${input.off ? 'off' : 'on'}`);
  }
  if (input.off || input.dryRun) return SHELL_EXIT_OK;
  const words = ['web', '--root', resolve(shell.options.root), '--heartbeat'];
  const { code, stdout, stderr } = await runHostProgram(installedCommand('holdfast'), words);
  shell.io.out(stdout);
  return code === 0 ? SHELL_EXIT_OK : reportShellError(shell, stderr.trim());
}

/** Returns undefined if the command has no URL. */
async function readWanted(
  shell: CrmShell,
  { url, format, site, interval: intervalMs, ca, off }: HeartbeatInput,
): Promise<Result<HeartbeatSettings | undefined, string>> {
  if (url === undefined)
    return [format, site, intervalMs, ca].every((each) => each === undefined)
      ? ok(undefined)
      : fail('give the URL together with its options');
  if (off) return fail('use either a URL or --off');
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const node = status.ok ? status.value.node : hostname();
  const read = async (path: string): Promise<string> =>
    (await shell.io.readFile(path, SMALL_FILE_BYTES_MAX / 2)).trim();
  try {
    const files = { url: url === '-' ? await read(url) : url, ca: ca && (await read(ca)) };
    return parseHeartbeatSettings(JSON.stringify({ ...files, format, site, node, intervalMs }));
  } catch (cause) {
    return fail(errorMessage(cause));
  }
}

async function update(
  shell: CrmShell,
  heartbeat: HeartbeatSettings | undefined,
  isDryRun: boolean,
  report: ChangeReport,
): Promise<Result<unknown, string>> {
  const { root } = shell.options;
  const settings = await readWebSettings(root);
  if (!settings.ok) return settings;
  const { enabled } = settings.value;
  if (!enabled && heartbeat !== undefined) {
    if (!isDryRun) return fail(NOT_ENABLED);
    // The preceding crm web enable may have been a dry run too.
    printShellWarning(shell, NOT_ENABLED);
  }
  const isSame = await isStored(root, heartbeat, report);
  const isStale = enabled && (await upToDateWebProcess(root, settings.value)) === undefined;
  if (isSame && !isStale) return ok(undefined);
  report.changed();
  return isDryRun ? ok(undefined) : store(shell, settings.value, heartbeat);
}

/** Returns true if these are the stored settings. Otherwise reports how an existing heartbeat differs. */
async function isStored(
  root: string,
  heartbeat: HeartbeatSettings | undefined,
  report: ChangeReport,
): Promise<boolean> {
  const read = await readHeartbeatSettings(root);
  const previous = read.ok ? read.value : undefined;
  const differences = heartbeatDifferences(previous, heartbeat);
  if (previous !== undefined) report.differs(differences);
  return read.ok && differences.length === 0;
}

/** Writes or removes the settings, and restarts the web process. */
async function store(
  shell: CrmShell,
  settings: WebSettings,
  heartbeat: HeartbeatSettings | undefined,
): Promise<Result<unknown, string>> {
  const { root } = shell.options;
  const path = webPaths(root).heartbeat;
  if (heartbeat === undefined) await rm(path, { force: true });
  if (!settings.enabled) return ok(undefined);
  const account = await findWebAccount(root);
  if (!account.ok) return account;
  if (heartbeat !== undefined)
    await writeHostFile(
      path,
      `${JSON.stringify(heartbeat, undefined, 2)}\n`,
      secretRights(account.value),
    );
  await applySettings(shell, settings);
  return startWebProcess(root, settings, account.value);
}
