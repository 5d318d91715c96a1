/** `crm simulate`: shows the scheduler's decision for a CIB, and the resulting state. */
import { epochMs, errorMessage } from '@holdfast/base';
import {
  describeCibFault,
  describeCibReadFault,
  formatXml,
  readCib,
  type CibDocument,
  cibInHostTimeZone,
} from '@holdfast/cib';
import {
  describeWhatIfSimulationFault,
  explainText,
  scheduleAnswer,
  scheduleTimeOf,
  simulateWhatIf,
  whatIfDocument,
  type WhatIfResult,
} from '@holdfast/scheduler';
import { decompressText } from '../../core/text-file.ts';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  SHELL_EXIT_FAILED,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  SHELL_EXIT_USAGE,
  printShellWarning,
} from '../../core/shell.ts';
import { parseShellSimulateOptions, type ShellSimulateOptions } from './options.ts';
import { verifyCibWithFencing } from '@holdfast/fencing';
import { localTimeZone } from '../../host/time-zone.ts';

/** Runs the simulation. `liveFields` holds the fields of `crm explain --json` that do not come from the CIB. */
export async function runSimulateCommand(
  shell: CrmShell,
  words: readonly string[],
  liveFields?: object,
): Promise<ShellExitCode> {
  const parsed = parseShellSimulateOptions(words);
  if (!parsed.ok) return reportShellError(shell, parsed.fault, SHELL_EXIT_USAGE);
  const options = parsed.value;
  const text = await textOf(shell, options.file);
  if (typeof text !== 'string') return text.code;
  const read = readWithFaults(shell, text, options.file ?? 'the live CIB');
  if (read === undefined) return SHELL_EXIT_FAILED;
  const cib = options.file === undefined ? read.cib : cibInHostTimeZone(read, localTimeZone);
  const moment = scheduleTimeOf(cib, options.date, epochMs(shell.io.now()));
  if (moment === undefined)
    return reportShellError(shell, `"${options.date ?? ''}" is not a valid date`, SHELL_EXIT_USAGE);
  const { injections, failing } = options;
  const explain = options.explain !== undefined;
  const pretended = simulateWhatIf({ cib, ...moment, injections, failing, explain });
  if (!pretended.ok) return reportShellError(shell, describeWhatIfSimulationFault(pretended.fault));
  const saved = await save(shell, options, read, pretended.value);
  if (saved !== SHELL_EXIT_OK) return saved;
  return show(shell, options, pretended.value, liveFields);
}

async function textOf(
  shell: CrmShell,
  file: string | undefined,
): Promise<string | { readonly code: ShellExitCode }> {
  if (file === undefined) {
    const answer = await callDaemonFromShell(shell, 'cib.query', {});
    return answer.ok ? answer.value.xml : { code: reportShellDaemonFault(shell, answer.fault) };
  }
  let bytes: Uint8Array;
  try {
    bytes = await shell.io.readBytes(file);
  } catch (cause) {
    const what = errorMessage(cause);
    return { code: reportShellError(shell, `cannot read ${file}: ${what}`) };
  }
  const text = decompressText(bytes);
  return text.ok ? text.value : { code: reportShellError(shell, `${file} ${text.fault}`) };
}

/** Parses the CIB and reports ignored and questionable elements. Returns undefined if the text is not a valid CIB. */
function readWithFaults(shell: CrmShell, text: string, name: string): CibDocument | undefined {
  const read = readCib(text);
  if (!read.ok) {
    reportShellError(shell, `${name}: ${describeCibReadFault(read.fault)}`);
    return undefined;
  }
  for (const fault of verifyCibWithFencing(read.value.root)) {
    const sentence = describeCibFault(fault);
    if (fault.severity === 'error') reportShellError(shell, sentence);
    else printShellWarning(shell, sentence);
  }
  return read.value;
}

/** Writes the files requested with `--save-*`. If a write fails, the simulation result is not shown. */
async function save(
  shell: CrmShell,
  { saveInput, saveOutput, saveDot }: ShellSimulateOptions,
  read: CibDocument,
  pretended: WhatIfResult,
): Promise<ShellExitCode> {
  const files: readonly (readonly [string | undefined, () => string])[] = [
    [saveInput, () => formatXml(whatIfDocument(read, pretended.input))],
    [saveOutput, () => formatXml(whatIfDocument(read, pretended.output()))],
    [saveDot, pretended.dot],
  ];
  for (const [file, text] of files) {
    if (file === undefined) continue;
    try {
      await shell.io.writeFile(file, text());
    } catch (cause) {
      const what = errorMessage(cause);
      return reportShellError(shell, `cannot write ${file}: ${what}`);
    }
  }
  return SHELL_EXIT_OK;
}

function show(
  shell: CrmShell,
  { format, explain, explainsAll }: ShellSimulateOptions,
  pretended: WhatIfResult,
  liveFields: object | undefined,
): ShellExitCode {
  if (explain !== undefined && pretended.ledger !== undefined) {
    const how = { subject: explain, isWhole: explainsAll, isJson: format === 'json' };
    return showScheduleAnswer(shell, how, pretended.ledger, liveFields);
  }
  if (format === 'json') {
    const { summary, dot, scores, graph } = pretended;
    const all = { summary: summary(), dot: dot(), scores: scores(), graph: graph() };
    shell.io.out(`${JSON.stringify(all)}\n`);
    return SHELL_EXIT_OK;
  }
  shell.io.out(pretended[format]());
  return SHELL_EXIT_OK;
}

/** Explains the state of a resource or node. If `isWhole` is set, includes every score and action. */
export function showScheduleAnswer(
  shell: CrmShell,
  {
    subject,
    isWhole,
    isJson,
  }: { readonly subject: string; readonly isWhole: boolean; readonly isJson: boolean },
  ledger: NonNullable<WhatIfResult['ledger']>,
  liveFields?: object,
): ShellExitCode {
  const answer = scheduleAnswer(ledger, subject, true);
  if (answer === undefined)
    return reportShellError(shell, `there is no resource "${subject}"`, 105);
  if (isJson) {
    const found = ledger.explainAll(subject) ?? ledger.explainNode(subject);
    const all = { answer: answer.trimEnd().split('\n'), ...found };
    shell.io.out(
      `${JSON.stringify({ ...all, fences: ledger.fences, ...liveFields }, undefined, 2)}\n`,
    );
  } else shell.io.out((isWhole ? explainText(ledger, subject) : undefined) ?? answer);
  return SHELL_EXIT_OK;
}
