/** Reads the files and the live configuration that `crm analyze` works on. */
import { join } from 'node:path';
import type { DesignInput } from '@holdfast/analysis';
import { errorMessage, fail, isMissingFileError, ok, type Result } from '@holdfast/base';
import { SMALL_FILE_BYTES_MAX } from '@holdfast/base/input-files';
import { WATCHDOG_CONF_PATH } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import { type CorosyncConf, describeConfFault, parseCorosyncConf } from '@holdfast/corosync-conf';
import { readWatchdogSettings } from '@holdfast/watchdog';
import { fetchCib } from '../../core/cib/change.ts';
import { readSettingsFile } from '../../core/settings-file.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  type ShellExitCode,
} from '../../core/shell.ts';
import {
  corosyncConfShowCommand,
  SHELL_EXIT_BAD_CONFIGURATION,
  SHELL_EXIT_NO_INPUT,
} from '../../host/corosync-file.ts';
import { readCibText } from './cib-text.ts';

export type AnalyzeFiles = {
  readonly corosyncConf: string | undefined;
  readonly cib: string | undefined;
  readonly sbd: string | undefined;
  readonly wiring: string | undefined;
};

/** On failure, the errors have been printed, and the result is the exit code. */
type Read<Value> = Promise<Result<Value, ShellExitCode>>;

export async function readAnalyzeInput(shell: CrmShell, files: AnalyzeFiles): Read<DesignInput> {
  const conf = await readConf(shell, files.corosyncConf);
  if (!conf.ok) return conf;
  const cib = await readCib(shell, files.cib, conf.value);
  if (!cib.ok) return cib;
  const sbd = await readSbd(shell, files);
  if (!sbd.ok) return sbd;
  const input = {
    conf: conf.value,
    cib: cib.value,
    sbd: sbd.value,
    cabling: await readCabling(shell, files),
  };
  if (files.wiring === undefined) return ok(input);
  const text = await readText(shell, files.wiring, SMALL_FILE_BYTES_MAX);
  return text.ok ? ok({ ...input, wiring: { file: files.wiring, text: text.value } }) : text;
}

async function readCabling(shell: CrmShell, files: AnalyzeFiles): Promise<DesignInput['cabling']> {
  const isLive =
    files.corosyncConf === undefined && files.cib === undefined && shell.cibFile === undefined;
  const status = isLive ? await callDaemonFromShell(shell, 'cluster.status', {}) : undefined;
  return status?.ok === true ? status.value.cabling : undefined;
}

export function reportInvalidInput(shell: CrmShell, errors: readonly string[]): ShellExitCode {
  for (const error of errors) reportShellError(shell, error);
  return SHELL_EXIT_BAD_CONFIGURATION;
}

function reportUnreadable(shell: CrmShell, path: string, cause: unknown): ShellExitCode {
  const code = isMissingFileError(cause) ? SHELL_EXIT_NO_INPUT : SHELL_EXIT_FAILED;
  return reportShellError(shell, `cannot read ${path}: ${errorMessage(cause)}`, code);
}

async function readText(shell: CrmShell, path: string, bytesMax?: number): Read<string> {
  try {
    return ok(await shell.io.readFile(path, bytesMax));
  } catch (cause) {
    return fail(reportUnreadable(shell, path, cause));
  }
}

async function readConf(shell: CrmShell, path: string | undefined): Read<CorosyncConf> {
  const file =
    path === undefined ? await corosyncConfShowCommand(shell) : ok({ path, text: undefined });
  if (!file.ok)
    return fail(
      reportShellError(
        shell,
        `${file.fault}; specify a file with --corosync-conf`,
        SHELL_EXIT_NO_INPUT,
      ),
    );
  let { text } = file.value;
  try {
    text ??= await readSettingsFile(shell, file.value.path);
  } catch (cause) {
    return fail(reportUnreadable(shell, file.value.path, cause));
  }
  const parsed = parseCorosyncConf(text, file.value.path);
  const errors = parsed.ok ? parsed.value.refusals : parsed.fault;
  return parsed.ok && errors.length === 0
    ? parsed
    : fail(reportInvalidInput(shell, errors.map(describeConfFault)));
}

async function readCib(
  shell: CrmShell,
  path: string | undefined,
  { nodes }: CorosyncConf,
): Read<XmlElement> {
  if (path === undefined) {
    const live = await fetchCib(shell);
    return live.ok ? ok(live.value.cib) : fail(reportShellDaemonFault(shell, live.fault));
  }
  const text = await readText(shell, path);
  if (!text.ok) return text;
  const cib = readCibText(text.value, nodes);
  return cib.ok
    ? cib
    : fail(
        reportInvalidInput(
          shell,
          cib.fault.map((error) => `${path}: ${error}`),
        ),
      );
}

/** This host's SBD file applies only if the analyzed cluster is the one to which the host belongs. */
async function readSbd(shell: CrmShell, files: AnalyzeFiles): Read<DesignInput['sbd']> {
  const file = files.sbd ?? join(shell.options.root, WATCHDOG_CONF_PATH);
  if (files.sbd === undefined && files.corosyncConf !== undefined) return ok(undefined);
  let text: string;
  try {
    text = await readSettingsFile(shell, file, SMALL_FILE_BYTES_MAX);
  } catch (cause) {
    return files.sbd === undefined && isMissingFileError(cause)
      ? ok({ file, settings: undefined })
      : fail(reportUnreadable(shell, file, cause));
  }
  const settings = readWatchdogSettings(text, file);
  return settings.ok
    ? ok({ file, settings: settings.value })
    : fail(reportInvalidInput(shell, [settings.fault]));
}
