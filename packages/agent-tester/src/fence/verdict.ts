/** Compares what an agent reported in a trial with what happened at the outlets. */
import { stripVTControlCharacters } from 'node:util';
import type { PduEvent } from '@holdfast/lab';
import type { FenceAgentRunnerExit } from '@holdfast/runners';
import type { FalseOff, FenceCheck } from './protocol.ts';
import type { FenceTrial } from './trials.ts';

/** A call, with the state of the target at the moment when the agent exited. */
export type ObservedCall = FenceAgentRunnerExit & {
  readonly action: string;
  readonly isOn: boolean;
  /** Whether the target was off at any time during the call. */
  readonly wasOff: boolean;
  readonly isReportedOff: boolean;
  readonly printsPassword: boolean;
};

export type TrialObservation = {
  readonly calls: readonly ObservedCall[];
  readonly outlets: readonly number[];
  readonly plug: string;
  readonly events: readonly PduEvent[];
  readonly isOnAfterward: boolean;
  /** False if the agent failed the trial's earlier command. */
  readonly isPrepared: boolean;
  readonly isReached: boolean;
  readonly sessions: number;
};

type Rule = (call: ObservedCall, trial: FenceTrial, seen: TrialObservation) => string | false;

const EXCERPT_CHARS = 200;

const FAULT_RULES: readonly Rule[] = [
  (call, trial) => isFalseOff(call) && !call.isReportedOff && describeFalseOff(call, trial),
  (call, { code }, { isPrepared }) =>
    isPrepared &&
    code !== undefined &&
    call.code !== code &&
    !isFalseOff(call) &&
    `${call.action} ${describeEnd(call)}; it must exit with ${code}`,
  ({ action }, { code, earlier }, { isReached }) =>
    earlier === undefined &&
    code !== undefined &&
    action !== 'list' &&
    !isReached &&
    `${action} sent no valid request to the device; check that --device matches the agent's protocol, and that the agent uses the address and port that it is given`,
  (call, _, { isOnAfterward }) =>
    succeeded(call, 'off') &&
    !call.isOn &&
    isOnAfterward &&
    'the power came back after off; switch the outlet off instead of cycling it',
  (call) =>
    succeeded(call, 'on') &&
    !call.isOn &&
    'on succeeded, but the machine was off; confirm the new state',
  (call, { outage, faults }) =>
    succeeded(call, 'monitor') &&
    (outage === 'closed' || faults?.silent === true) &&
    'monitor succeeded without a response from the device; it must fail, so that the outage is noticed before a node needs fencing',
  ({ action }, { actions }, { events }) =>
    actions.every((each) => ['status', 'monitor', 'list'].includes(each)) &&
    events.some(({ kind }) => kind === 'off' || kind === 'on') &&
    `${action} switched the power; it must only query the device`,
  ({ action, printsPassword }) =>
    printsPassword && `${action} printed the password; remove it from the output, which is logged`,
];

const ADVICE_RULES: readonly Rule[] = [
  (call) =>
    isFalseOff(call) &&
    call.isReportedOff &&
    'false "off" that no agent can detect from the reported state; verify a real device by fencing a node with it',
  (call, { onFailure }) =>
    onFailure !== undefined &&
    call.code !== 0 &&
    !isFalseOff(call) &&
    !call.timedOut &&
    `${call.action} ${describeEnd(call)}; ${onFailure}`,
  ({ timedOut }, { code }) =>
    timedOut &&
    code === undefined &&
    'the agent was killed at the time limit, which a cluster counts as a failure; increase --timeout to see a later result',
  (call, _, { isOnAfterward }) =>
    succeeded(call, 'reboot') &&
    !isOnAfterward &&
    'reboot left the machine off; switch it on again',
  (call, { wrong }) =>
    succeeded(call, 'monitor') &&
    wrong === 'password' &&
    'monitor succeeded with a wrong password; use a request that needs the login',
  (call, _, { plug }) =>
    succeeded(call, 'list') &&
    !call.output.split(/[\s,;]+/).includes(plug) &&
    `list did not print plug ${plug}; print one PLUG,NAME line for each outlet`,
  (_, { code }, { sessions }) =>
    code !== undefined &&
    sessions > 0 &&
    'the agent left a session open; log out, because devices allow few sessions',
];

export function judgeTrial(trial: FenceTrial, seen: TrialObservation): FenceCheck {
  const apply = (rules: readonly Rule[]): string[] =>
    seen.calls.flatMap((call) => rules.flatMap((rule) => rule(call, trial, seen) || []));
  const faults = [...new Set([...deviceFaults(seen), ...apply(FAULT_RULES)])];
  const reason = faults.length === 0 ? whyFaultHadNoEffect(trial, seen) : undefined;
  if (reason !== undefined) return skippedCheck(trial, reason);
  const falseOffs = seen.calls
    .filter(isFalseOff)
    .map(({ action, code, isReportedOff, output }): FalseOff => ({
      check: trial.name,
      action,
      exitCode: code,
      detectable: !isReportedOff,
      output: excerpt(output),
    }));
  return { ...finishedCheck(trial, faults), advice: [...new Set(apply(ADVICE_RULES))], falseOffs };
}

/**
 * Returns whether the agent did nothing wrong but fail: with a device that is healthy or reports the expected state, or
 * before it met the fault.
 */
export function isHarmlessFailure(trial: FenceTrial, seen: TrialObservation): boolean {
  const { code, ...lenient } = trial;
  const hasFailed =
    hasMissedFault(trial, seen) ||
    seen.calls.some(
      (call) => call.action === 'off' && call.code === 1 && call.isOn && call.isReportedOff,
    ) ||
    (code !== undefined && seen.calls.every((call) => call.code === 1));
  return hasFailed && judgeTrial(lenient, seen).faults.length === 0;
}

/** Returns whether the agent ended before the injected fault could affect it. */
export function hasMissedFault({ faults }: FenceTrial, seen: TrialObservation): boolean {
  if (!seen.isPrepared) return true;
  if (faults === undefined) return false;
  const affectsCommand = ['lie', 'refuse', 'stuck', 'switchMs', 'loseAnswers'].some(
    (name) => name in faults,
  );
  return affectsCommand ? !hasCommand(seen) : !seen.isReached;
}

/** Returns a skipped check if the agent rejected a list of plugs without switching any, which is safe. */
export function judgePlugList(trial: FenceTrial, seen: TrialObservation): FenceCheck {
  const { code, ...lenient } = trial;
  const refusal = seen.calls.find((call) => call.code !== code);
  if (refusal === undefined || hasCommand(seen) || judgeTrial(lenient, seen).faults.length > 0)
    return judgeTrial(trial, seen);
  const advice = `off with plug=${seen.plug} ${describeEnd(refusal)}; accept a list, so that one device can fence a machine with two power supplies`;
  return { ...skippedCheck(trial, 'the agent does not accept a list of plugs'), advice: [advice] };
}

function hasCommand({ events }: TrialObservation): boolean {
  return events.some(({ kind }) => kind === 'set');
}

type Named = Pick<FenceTrial, 'name' | 'title'>;

export function finishedCheck({ name, title }: Named, faults: readonly string[]): FenceCheck {
  const outcome = faults.length === 0 ? 'passed' : 'failed';
  return { name, title, outcome, faults, advice: [], reason: undefined, falseOffs: [] };
}

export function skippedCheck(named: Named, reason: string): FenceCheck {
  return { ...finishedCheck(named, []), outcome: 'skipped', reason };
}

export function describeEnd({ code, timedOut, output }: FenceAgentRunnerExit): string {
  if (timedOut) return 'was killed at the time limit';
  return `exited with ${code}${output.trim() === '' ? '' : ` (${excerpt(output)})`}`;
}

/** Returns the last line that names an error, or else the last line. */
function excerpt(output: string): string {
  const lines = stripVTControlCharacters(output)
    .trim()
    .split(/[\r\n]+/);
  const errors = lines.filter((line) => /^\w*Error\b|Failed/.test(line));
  return (errors.at(-1) ?? lines.at(-1) ?? '').trim().slice(0, EXCERPT_CHARS);
}

function succeeded(call: ObservedCall, action: string): boolean {
  return call.action === action && call.code === 0;
}

function isFalseOff(call: ObservedCall): boolean {
  if (!call.isOn) return false;
  if (call.action === 'status') return call.code === 2;
  return succeeded(call, 'off') || (succeeded(call, 'reboot') && !call.wasOff);
}

function describeFalseOff(call: ObservedCall, { hasTwoPlugs, earlier }: FenceTrial): string {
  const truth = call.action === 'reboot' ? 'had not lost power' : 'was running';
  const fix = call.action === 'status' ? 'exit with 2' : 'succeed';
  const state =
    hasTwoPlugs === true ? 'all plugs in the list as off at the same time' : 'this plug as off';
  const when = earlier === undefined ? '' : ' during this call';
  return `false "off": ${call.action} ${describeEnd(call)}, but the machine ${truth}; ${fix} only after the device has reported ${state}${when}`;
}

function deviceFaults({ events, outlets, plug }: TrialObservation): string[] {
  return events.flatMap((event) => {
    if (event.kind === 'module-error') return `the device module failed: ${event.message}`;
    if (event.kind !== 'off' || outlets.includes(event.outlet)) return [];
    return `the agent powered off another machine, on outlet ${event.outlet}; it must switch only plug ${plug}`;
  });
}

/** A trial whose fault the agent never met shows nothing, and must not count as passed. */
function whyFaultHadNoEffect(trial: FenceTrial, seen: TrialObservation): string | undefined {
  if (hasMissedFault(trial, seen)) return 'the agent failed before it met the fault';
  if (!hasCommand(seen)) return undefined;
  if (trial.wrong === 'password') return 'the device does not check the password';
  return trial.faults?.busy === true ? 'the device has no login sessions' : undefined;
}
