/**
 * State machine that tests an agent by running one check after another and evaluating each result.
 *
 * begin ──> call, signal ──done──> judge ──> next check … ──> report
 *
 * The state machine makes the decisions. A driver runs the agent and then reports what it observes on the host.
 */
import { assert, type Instant, milliseconds, OCF } from '@holdfast/base';
import { CHECKS_OF_CLONES } from './checks/clone.ts';
import { CHECKS_OF_STOP } from './checks/ended.ts';
import { CHECKS_OF_NEIGHBOURS } from './checks/neighbour.ts';
import { CHECKS_OF_MIGRATION } from './checks/migration.ts';
import { CHECKS_OF_POWER_CUTS } from './checks/power-cut.ts';
import { RECOVER } from './checks/recovery.ts';
import { CHECKS_WHILE_RUNNING } from './checks/running.ts';
import { CHECKS_OF_START } from './checks/started.ts';
import { CHECKS_BEFORE_START } from './checks/stopped.ts';
import { CHECKS_OF_TRIALS } from './checks/trials.ts';
import { exitCodeOfCall, findCallFaults, findScriptErrors } from './outcomes.ts';
import type { AgentCheck, CheckRun, TestFacts } from './facts.ts';
import { type CheckFindings, checkFault, joinFindings, NO_FINDINGS } from './findings.ts';
import type {
  CheckResult,
  TestEffect,
  AgentTestInput,
  AgentTestReport,
  TestSubject,
} from './protocol.ts';

export type TestState = {
  readonly facts: TestFacts;
  readonly checks: readonly AgentCheck[];
  /** Index of the check in progress. */
  at: number;
  /** The effect that the current check requested. */
  acting: ReturnType<AgentCheck['act']> | undefined;
  readonly results: CheckResult[];
  begunAt: Instant | undefined;
};

export function newTest(subject: TestSubject): TestState {
  const facts: TestFacts = {
    subject,
    metadata: undefined,
    metadataFailure: undefined,
    role: 'unknown',
    processes: [],
    hasProcess: true,
    firstProcess: undefined,
    canStart: true,
    second: 'untried',
    hasFault: false,
    trials: [],
    obstacle: undefined,
  };
  const checks = [
    ...CHECKS_BEFORE_START,
    ...CHECKS_OF_START,
    ...CHECKS_WHILE_RUNNING,
    ...RECOVER,
    ...CHECKS_OF_NEIGHBOURS,
    ...RECOVER,
    ...CHECKS_OF_CLONES,
    ...RECOVER,
    ...CHECKS_OF_MIGRATION,
    ...RECOVER,
    ...CHECKS_OF_STOP,
    ...CHECKS_OF_POWER_CUTS,
    ...CHECKS_OF_TRIALS,
  ];
  return { facts, checks, at: -1, acting: undefined, results: [], begunAt: undefined };
}

export function stepTest(state: TestState, input: AgentTestInput, now: Instant): TestEffect[] {
  const effects: TestEffect[] = [];
  if (input.kind === 'begin') state.begunAt = now;
  else effects.push(...finishCheck(state, input));
  effects.push(...beginNext(state, now));
  return effects;
}

/** Starts the next check. Checks that cannot run are skipped and reported as such. */
function beginNext(state: TestState, now: Instant): TestEffect[] {
  const effects: TestEffect[] = [];
  for (;;) {
    state.at += 1;
    const check = state.checks[state.at];
    if (check === undefined) return [...effects, { kind: 'report', report: reportOf(state, now) }];
    if (check.appliesTo?.(state.facts) === false || isImplied(state, check)) continue;
    const reason = whySkipped(check, state.facts);
    if (reason === undefined) {
      state.acting = check.act(state.facts);
      return [...effects, state.acting];
    }
    const told = tell(state, check, 'skipped', { ...NO_FINDINGS, reason });
    // Checks that are skipped because of an earlier failure or an obstacle are only counted in the summary.
    if (reason === check.skip?.(state.facts)) effects.push(...told);
  }
}

function isImplied({ results }: TestState, { impliedBy }: AgentCheck): boolean {
  return results.some(({ name, outcome }) => name === impliedBy && outcome === 'failed');
}

function whySkipped({ needs, skip }: AgentCheck, facts: TestFacts): string | undefined {
  const { obstacle, role } = facts;
  if (obstacle !== undefined) return obstacle;
  const reason = skip?.(facts);
  if (reason !== undefined || needs === undefined || needs === role) return reason;
  return `requires a resource that is ${needs}`;
}

type Done = Extract<AgentTestInput, { kind: 'done' }>;

function finishCheck(state: TestState, done: Done): TestEffect[] {
  const { facts, acting } = state;
  const check = state.checks[state.at];
  assert(check !== undefined && acting !== undefined, 'a step finished that was never started');
  const general = generalFindings(check, acting, done);
  const codes = done.ends.map(exitCodeOfCall);
  const run: CheckRun = {
    ...{ ends: done.ends, observed: done.observed, processesBefore: facts.processes },
    codes: codes.map((code) => code ?? OCF.error),
  };
  const isOver = acting.kind !== 'call' || codes[0] === OCF.ok;
  if (check.leaves !== undefined) facts.role = isOver ? check.leaves : 'unknown';
  const hasAnswered = general.faults.length === 0;
  if (!hasAnswered) noteNoAnswer(facts, check, done);
  const own = hasAnswered ? check.judge?.(run, facts) : undefined;
  facts.processes = done.observed.processes.first;
  const errors = hasAnswered ? done.ends.flatMap(findScriptErrors) : [];
  const found = joinFindings(general, checkFault(...new Set(errors)), own ?? NO_FINDINGS);
  return tellFindings(state, check, found, own?.undecided);
}

function tellFindings(
  state: TestState,
  check: AgentCheck,
  found: CheckFindings,
  undecided: string | undefined,
): TestEffect[] {
  const { faults, advice } = withoutKnown(state, found);
  if (found.faults.length > 0)
    return tell(state, check, 'failed', { faults, advice, reason: undefined });
  const outcome = undecided === undefined ? 'passed' : 'skipped';
  return tell(state, check, outcome, { faults, advice, reason: undecided });
}

function noteNoAnswer(facts: TestFacts, { unanswered }: AgentCheck, { ends }: Done): void {
  unanswered?.(facts);
  if (ends.some(({ how }) => how.kind === 'not-started'))
    facts.obstacle = 'the agent cannot be started';
}

/** Returns the findings that apply to any action. If several concurrent calls fail, only the first is reported. */
function generalFindings(
  { mayBeSlow }: AgentCheck,
  acting: ReturnType<AgentCheck['act']>,
  { ends, observed }: Done,
): CheckFindings {
  if (acting.kind !== 'call') return NO_FINDINGS;
  const all = joinFindings(
    ...acting.calls.map((call, index) => {
      const end = ends[index];
      assert(end !== undefined, 'every call must have a result');
      return findCallFaults(call, end);
    }),
  );
  const unanswered = observed.unanswered.map(
    (program) =>
      `the agent calls ${program} in a way that needs a real cluster: test that functionality in a cluster`,
  );
  const slow = mayBeSlow === true || observed.isHostBusy ? [] : all.advice.slice(0, 1);
  return { faults: all.faults.slice(0, 1), advice: [...slow, ...unanswered] };
}

/**
 * Removes findings that were already reported, since one problem can appear in many checks. Digits are ignored,
 * because times and PIDs vary.
 */
function withoutKnown({ results }: TestState, found: CheckFindings): CheckFindings {
  const plain = (text: string): string => text.replace(/\d+/g, '');
  const told = results.flatMap(({ faults, advice }) => [...faults, ...advice]);
  const known = new Set(told.map(plain));
  const isNew = (text: string): boolean => !known.has(plain(text));
  return { faults: found.faults.filter(isNew), advice: found.advice.filter(isNew) };
}

function tell(
  state: TestState,
  { name, title, isQuiet }: AgentCheck,
  outcome: CheckResult['outcome'],
  found: CheckFindings & { readonly reason: string | undefined },
): TestEffect[] {
  if (isQuiet === true && found.faults.length + found.advice.length === 0) return [];
  const check = { name, title, outcome, ...found };
  state.results.push(check);
  if (outcome === 'failed') state.facts.hasFault = true;
  return [{ kind: 'tell', check }];
}

function reportOf({ facts, results, begunAt }: TestState, now: Instant): AgentTestReport {
  const { obstacle, subject } = facts;
  const hasFailed = results.some(({ outcome }) => outcome === 'failed');
  const isWhole = obstacle === undefined;
  return {
    file: subject.file,
    outcome: hasFailed ? 'failed' : isWhole ? 'passed' : 'incomplete',
    obstacle,
    checks: results,
    tookMs: milliseconds(now - (begunAt ?? now)),
  };
}
