/** A model of the agent ocf:holdfast:volume, with the same waits, retries and promotion scores. */
import { OCF, type Result } from '@holdfast/base';
import { scoreDrbdPromotion } from '@holdfast/drbd';
import type { DrbdNodeStatus } from '@holdfast/simulated-drbd';
import { type AgentRun, between } from '@holdfast/world';
import { completeHandlers } from './failed-handlers.ts';
import { agentStatusOf, type Context, isConnecting, type Procedure } from './procedure.ts';
import type { Replica } from './replica.ts';

const CONNECT_MS = 10_000;
const CONSISTENT_MS = 2000;
const PROMOTE_MS = 60_000;
const DEMOTE_MS = 30_000;
const FIRST_PAUSE_MS = 10;
const PAUSE_MS_MAX = 500;
const TIMEOUT_SHARE = 0.8;

type Status = DrbdNodeStatus | undefined;

const ACTIONS: Readonly<Record<string, (context: Context) => Procedure<number>>> = {
  start,
  stop,
  promote,
  demote,
  monitor,
  notify,
};

/** A run that fails or hangs does so before its action or, just as often, after the action has taken effect. */
export function runVolumeAgent(run: AgentRun, replica: Replica): void {
  const { random } = run.machine;
  const isSkipped = run.fault !== undefined && random.chance(1, 2);
  const procedure = isSkipped ? undefined : ACTIONS[run.op.task]?.({ run, replica });
  const resume = (isSuccess: boolean): void => {
    const next = procedure?.next(isSuccess) ?? { done: true, value: OCF.ok };
    if (next.done === true) {
      if (run.fault !== 'hangs') run.exit(run.fault === 'fails' ? OCF.error : next.value);
    } else if (typeof next.value === 'string') replica.command(next.value, resumeSoon);
    else if (typeof next.value === 'number') run.after(next.value, resume.bind(undefined, true));
    else {
      const { words, untilMs } = next.value;
      const isWanted = (): boolean => run.isAlive() && run.machine.now() < untilMs;
      replica.cibadmin.run(words, isWanted, resumeSoon);
    }
  };
  const resumeSoon = (isSuccess: boolean): void => {
    run.after(between(random, 2, 40), resume.bind(undefined, isSuccess));
  };
  resumeSoon(true);
}

/** Returns a procedure that pauses, a little longer each time, and returns false once the time is up. */
function pacer({ run: { machine, op } }: Context, limitMs: number): () => Procedure<boolean> {
  const end = machine.now() + Math.min(limitMs, op.timeoutMs * TIMEOUT_SHARE);
  let pauseMs = FIRST_PAUSE_MS;
  return function* pause() {
    if (machine.now() >= end) return false;
    yield pauseMs;
    pauseMs = Math.min(PAUSE_MS_MAX, pauseMs * 2);
    return true;
  };
}

function* readStatusAfter(
  { replica }: Context,
  isTransient: (status: DrbdNodeStatus) => boolean,
  pause: () => Procedure<boolean>,
): Procedure<Status> {
  for (;;) {
    const status = replica.status();
    if (status === undefined || !isTransient(status) || !(yield* pause())) return status;
  }
}

function isConsistentOnly({ disk }: DrbdNodeStatus): boolean {
  return disk === 'Consistent';
}

function scoreOf(status: DrbdNodeStatus): Result<number, string> {
  return scoreDrbdPromotion(agentStatusOf(status), { isGuarded: true, allowsDataLoss: false });
}

function rate({ run }: Context, status: DrbdNodeStatus): void {
  const score = scoreOf(status);
  run.setPromotionScore(score.ok ? score.value : undefined);
}

function setHealthy({ run: { services, op } }: Context, isHealthy: boolean): void {
  const service = services.get(op.resource);
  if (service !== undefined) service.isHealthy = isHealthy;
}

function* start(context: Context): Procedure<number> {
  if (context.replica.status() === undefined && !(yield 'up')) return OCF.error;
  const status = yield* readStatusAfter(context, isConnecting, pacer(context, CONNECT_MS));
  if (status === undefined) return OCF.error;
  rate(context, status);
  setHealthy(context, true);
  return OCF.ok;
}

function* rateWhenSettled(context: Context): Procedure<Status> {
  yield* readStatusAfter(context, isConsistentOnly, pacer(context, CONSISTENT_MS));
  const { task, intervalMs } = context.run.op;
  const isProbe = task === 'monitor' && intervalMs === 0;
  if (!isProbe) yield* completeHandlers(context);
  const status = context.replica.status();
  if (status !== undefined) rate(context, status);
  return status;
}

function* monitor(context: Context): Procedure<number> {
  const status = yield* rateWhenSettled(context);
  if (status === undefined) return OCF.notRunning;
  setHealthy(context, true);
  return status.role === 'Primary' ? OCF.promoted : OCF.ok;
}

function* notify(context: Context): Procedure<number> {
  if (context.run.op.parameters['CRM_meta_notify_type'] === 'post') yield* rateWhenSettled(context);
  return OCF.ok;
}

function* promote(context: Context): Procedure<number> {
  const pause = pacer(context, PROMOTE_MS);
  for (;;) {
    const status = yield* readStatusAfter(context, isConsistentOnly, pause);
    if (status === undefined) return OCF.notRunning;
    if (status.role === 'Primary') return OCF.ok;
    if (!scoreOf(status).ok) {
      context.run.setPromotionScore(undefined);
      return OCF.error;
    }
    if (yield 'primary') return OCF.ok;
    if (!(yield* pause())) return OCF.error;
  }
}

function* demote(context: Context): Procedure<number> {
  const pause = pacer(context, DEMOTE_MS);
  if (context.replica.status()?.role !== 'Primary') return OCF.ok;
  while (!(yield 'secondary')) if (!(yield* pause())) return OCF.error;
  return OCF.ok;
}

function* stop(context: Context): Procedure<number> {
  setHealthy(context, false);
  if ((yield* demote(context)) !== OCF.ok || !(yield 'down')) return OCF.error;
  context.run.setPromotionScore(undefined);
  return OCF.ok;
}
