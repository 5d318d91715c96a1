/** Implements `crm explain`, which identifies the subject and dispatches to the code that explains it. */
import type { XmlElement } from '@holdfast/cib';
import { suggestShellWord } from '@holdfast/crm-language';
import { isExplainedFinding, type StatusWithFindings, subjectNotices } from '@holdfast/crm-status';
import { type Answer, answerLines, fencingAdditions } from '@holdfast/crm-status/explain';
import { primitivesOf } from '@holdfast/status';
import { requireResource } from '../../core/cib/resource-edits.ts';
import { runSimulateCommand } from '../simulate/command.ts';
import { readStatusWithFindings } from '../../core/status.ts';
import { cibNodeNames, fetchCib, findCibNodeName } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { readClusterFacts } from './facts.ts';
import { findLiveObstacle } from './live-conditions.ts';
import { explainManualMove } from './manual-move.ts';
import { reportUnreachedDaemon } from './no-daemon.ts';
import { explainTopic } from './topic-command.ts';
import { asExplainTopic, EXPLAIN_TOPICS, type ExplainInput } from '../../core/explain-topics.ts';
import { readDcWaitNotices } from './dc-wait.ts';
import { placedResourceId, serviceNamed } from '../../core/cib/resource-names.ts';

export async function runExplainCommand(
  shell: CrmShell,
  input: ExplainInput,
): Promise<ShellExitCode> {
  const { subject, name, at, all, json } = input;
  const topic = asExplainTopic(subject);
  if (input.topic || name !== undefined) {
    if (topic !== undefined) return explainTopic(shell, topic, input);
    const what =
      name === undefined ? 'is not a topic' : `takes no further arguments, but "${name}" was given`;
    return reportShellError(
      shell,
      `explain: "${subject}" ${what}; the topics are ${EXPLAIN_TOPICS.join(', ')}`,
      SHELL_EXIT_USAGE,
    );
  }
  const read = await fetchCib(shell);
  const known = read.ok ? findSubject(read.value.cib, subject) : undefined;
  if (topic !== undefined) {
    if (known === undefined) return explainTopic(shell, topic, input);
    printShellInfo(
      shell,
      `${known} is also a node or resource name; for the topic, run crm explain --topic ${topic}`,
    );
  }
  if (at !== undefined) {
    const { explainPastDecision } = await import('../history/explain-at.ts');
    return explainPastDecision(shell, {
      at,
      subject: known ?? subject,
      isWhole: all,
      isJson: json,
    });
  }
  if (!read.ok) return reportUnreachedDaemon(shell, read.fault);
  return known === undefined
    ? reportShellError(shell, unknownSubjectText(read.value.cib, subject))
    : explainNow(shell, known, input);
}

/** Returns the node name as spelled in the configuration, or the resource ID, or undefined if neither exists. */
function findSubject(cib: XmlElement, typed: string): string | undefined {
  const id = troubledPart(cib, typed) ?? placedResourceId(cib, typed);
  return findCibNodeName(cib, typed) ?? (requireResource(cib, id).ok ? id : undefined);
}

/** Returns a part of the service that runs nowhere. */
function troubledPart(cib: XmlElement, name: string): string | undefined {
  return serviceNamed(cib, name)?.resources.find((top) =>
    primitivesOf(top).every(({ active }) => active.length === 0),
  )?.xmlId;
}

function unknownSubjectText(cib: XmlElement, typed: string): string {
  const found = requireResource(cib, typed);
  const hint = suggestShellWord(typed, [...EXPLAIN_TOPICS, ...cibNodeNames(cib)]);
  return found.ok || hint !== ''
    ? `there is no resource, node or topic ${typed}.${hint}`
    : found.fault;
}

async function explainNow(
  shell: CrmShell,
  subject: string,
  { all, json }: ExplainInput,
): Promise<ShellExitCode> {
  const status = await readLiveStatus(shell);
  const obstacle = status && (await readAnswer(shell, status, subject));
  const extra = status && (await readNotices(shell, status, subject, obstacle));
  const notices = noticeText(extra?.notices);
  const lines = obstacle && answerLines(obstacle);
  if (lines !== undefined && !json) {
    shell.io.out(`${lines.join('\n')}\n`);
    if (!all) {
      shell.io.out(notices);
      return SHELL_EXIT_OK;
    }
    shell.io.out("Scheduler's explanation:\n");
  }
  const liveFields = { ...extra, ...(obstacle && { answer: lines, obstacle }) };
  const code = await runSimulateCommand(shell, simulateArguments(subject, all, json), liveFields);
  if (code !== SHELL_EXIT_OK || json) return code;
  shell.io.out(notices);
  return all ? showRecord(shell, subject) : code;
}

async function readAnswer(
  shell: CrmShell,
  status: StatusWithFindings,
  subject: string,
): Promise<Answer | undefined> {
  return (await readLiveObstacle(shell, status, subject)) ?? explainManualMove(status, subject);
}

/** An obstacle already says what the cluster is waiting for. */
async function readNotices(
  shell: CrmShell,
  status: StatusWithFindings,
  subject: string,
  obstacle: Answer | undefined,
): Promise<ReturnType<typeof subjectNotices>> {
  const own = subjectNotices(status, subject);
  const waits = obstacle === undefined ? await readDcWaitNotices(shell) : [];
  return {
    ...own,
    notices: [...own.notices, ...fencingAdditions(status.fencing, subject), ...waits],
  };
}

function noticeText(notices: readonly string[] = []): string {
  return notices.map((text) => `Note: ${text}\n`).join('');
}

function simulateArguments(subject: string, all: boolean, json: boolean): readonly string[] {
  return [all ? '--explain-all' : '--explain', subject, ...(json ? ['--format', 'json'] : [])];
}

/** Returns the live status, or undefined if a CIB file is in use or the user is allowed to read only the CIB. */
async function readLiveStatus(shell: CrmShell): Promise<StatusWithFindings | undefined> {
  const status =
    shell.cibFile === undefined
      ? await readStatusWithFindings(shell, { needsForecast: false })
      : undefined;
  return status?.ok === true ? status.value : undefined;
}

async function readLiveObstacle(
  shell: CrmShell,
  status: StatusWithFindings,
  subject: string,
): Promise<Answer | undefined> {
  const { found, fences } = status;
  const isBusy =
    found.nodes.some(({ isLeaving }) => isLeaving) ||
    fences.some(({ state }) => state === 'pending');
  if (!isBusy && !status.findings.some(isExplainedFinding)) return undefined;
  const obstacle = findLiveObstacle(await readClusterFacts(shell, status), subject);
  if (obstacle === undefined) return undefined;
  const { state, reason, notes, ways, sinceMs } = obstacle;
  return { state, reason, notes, ways, sinceMs };
}

async function showRecord(shell: CrmShell, subject: string): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'explain', { subject });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  shell.io.out('History:\n');
  for (const line of answer.value.lines) shell.io.out(`  ${line}\n`);
  return SHELL_EXIT_OK;
}
