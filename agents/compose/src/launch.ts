/** Starts the new containers in the order of their dependencies, and waits until the project runs. */
import { fail, ok, type Result } from '@holdfast/agent';
import { engineCommand } from '@holdfast/compose';
import { describeMember } from './findings.ts';
import { type Member, WARM_UP_MS } from './history.ts';
import { type Operation, pause, runCommand, within } from './operation.ts';
import { type ProjectRecord, readRecovery, writeRecovery } from './record.ts';
import { startMembers } from './restart.ts';
import { dueMembers } from './schedule.ts';
import { type Survey, surveyProject } from './survey.ts';
import { judgeStart, type StartVerdict } from './verdict.ts';

const POLL_MS = 500;
const REPORT_MS = 3000;

export async function launchContainers(
  operation: Operation,
  created: ProjectRecord,
): Promise<Result<ProjectRecord, string>> {
  const suspects = await takeSuspects(operation);
  const limited = within(operation, operation.remainingMs() - REPORT_MS);
  const result = await waitUntilStarted(limited, created, suspects);
  if (!result.ok) return result;
  const { survey, verdict } = result.value;
  if (verdict.kind !== 'started' && verdict.culprit !== undefined)
    return fail(await explainFailure(operation, verdict.culprit));
  return ok({ ...survey.record, containers: survey.members.map(({ container }) => container) });
}

/** Returns the last verdict if the time runs out. */
async function waitUntilStarted(
  operation: Operation,
  created: ProjectRecord,
  suspects: readonly string[],
): Promise<Result<{ survey: Survey; verdict: StartVerdict }, string>> {
  let record = created;
  let last: { survey: Survey; verdict: StartVerdict } | undefined;
  let delayMs: number;
  do {
    delayMs = POLL_MS;
    const surveyed = await surveyProject(operation, record);
    if (!surveyed.ok) continue;
    const survey = surveyed.value;
    if (survey.hazard !== undefined) return fail(survey.hazard);
    const now = operation.context.monotonicNow();
    last = { survey, verdict: judgeStart(survey.members, suspects, now) };
    record = survey.record;
    if (last.verdict.kind !== 'pending') break;
    const due = dueMembers(survey.members, now);
    if (due.length === 0) continue;
    record = await startMembers(operation, record, due);
    delayMs = 0;
  } while (await pause(operation, delayMs));
  if (last === undefined)
    return fail(`${operation.settings.engine} did not respond during the start`);
  return ok({ ...last, survey: { ...last.survey, record } });
}

async function takeSuspects(operation: Operation): Promise<readonly string[]> {
  const recovery = await readRecovery(operation);
  if (recovery === undefined) return [];
  await writeRecovery(operation, { ...recovery, suspects: [] });
  return operation.context.monotonicNow() - recovery.at < WARM_UP_MS ? recovery.suspects : [];
}

async function explainFailure(operation: Operation, member: Member): Promise<string> {
  const logs = engineCommand(operation.settings.engine, 'logs', '--tail=1', member.container.id);
  const output = await runCommand(operation, ['sh', '-c', '"$@" 2>&1', 'sh', ...logs]);
  const line = output.ok ? output.value.trim().slice(0, 200) : '';
  return `${describeMember(member)}${line === '' ? '' : `; its last output: ${line}`}`;
}
