/** The model of a correct agent for an ordinary service, including promotion and live migration. */
import { OCF } from '@holdfast/base';
import { between, drawFrom } from '../core/random.ts';
import type { Timing } from '../spec.ts';
import type { AgentModel, AgentRun } from './model.ts';
import type { Job } from './services.ts';

/** The promoted instance has the higher score, so that the role does not move without a reason. */
const SCORES = { promoted: 1000, unpromoted: 100 };

export function serviceModel(timing: Pick<Timing, 'startMs' | 'stopMs'>): AgentModel {
  return (run) => {
    const { random } = run.machine;
    switch (run.op.task) {
      case 'start':
        start(run, drawFrom(random, ...timing.startMs));
        return;
      case 'stop':
        stop(run, drawFrom(random, ...timing.stopMs));
        return;
      case 'promote':
        promote(run, drawFrom(random, ...timing.startMs));
        return;
      case 'demote':
        demote(run, drawFrom(random, ...timing.stopMs));
        return;
      case 'migrate_to':
        migrate(run, drawFrom(random, ...timing.startMs));
        return;
      case 'migrate_from':
        finish(run, between(random, 2, 200), () => (isHealthy(run) ? OCF.ok : OCF.error));
        return;
      case 'monitor':
        finish(run, between(random, 2, 40), () => monitor(run));
        return;
      default:
        finish(run, between(random, 1, 20), () => OCF.ok);
    }
  };
}

/** Ends the run after `lengthMs`. `complete` performs the last step and returns the exit code. A fault prevents it. */
function finish(run: AgentRun, lengthMs: number, complete: () => number): void {
  if (run.fault === 'hangs') return;
  run.after(lengthMs, () => {
    const rc = run.fault === 'fails' ? OCF.error : complete();
    updateScore(run);
    run.exit(rc);
  });
}

function updateScore(run: AgentRun): void {
  if (run.op.parameters['CRM_meta_promoted_max'] === undefined) return;
  const service = run.services.get(run.op.resource);
  const score = service?.isPromoted === true ? SCORES.promoted : SCORES.unpromoted;
  run.setPromotionScore(service === undefined ? undefined : score);
}

function isHealthy({ services, op }: AgentRun): boolean {
  return services.get(op.resource)?.isHealthy === true;
}

/**
 * Calls `act` at a random moment of the run, unless a stop has canceled the job by then. Half of the jobs are handed
 * to a service manager, which completes them even if the agent is killed.
 */
function startJob(run: AgentRun, lengthMs: number, act: (isCanceled: boolean) => void): Job {
  const { machine, services, op } = run;
  const job = [services];
  const isDelegated = machine.random.chance(1, 2);
  services.jobs.set(op.resource, job);
  machine.later(between(machine.random, 0, lengthMs), () => {
    const isCurrent = services.jobs.get(op.resource) === job;
    if (isCurrent) services.jobs.delete(op.resource);
    act(!isCurrent || !(isDelegated || run.isAlive()));
  });
  return job;
}

function start(run: AgentRun, lengthMs: number): void {
  const { services, op } = run;
  if (isHealthy(run)) {
    finish(run, 10, () => OCF.ok);
    return;
  }
  startJob(run, lengthMs, (isCanceled) => {
    if (!isCanceled) services.activate(op.resource, false);
  });
  finish(run, lengthMs, () => {
    const service = services.get(op.resource);
    if (service === undefined) return OCF.error;
    service.isHealthy = true;
    return OCF.ok;
  });
}

function stop(run: AgentRun, lengthMs: number): void {
  const { services, op } = run;
  const service = services.get(op.resource);
  services.cancelJob(op.resource);
  if (service !== undefined) service.isHealthy = false;
  finish(run, service === undefined ? 10 : lengthMs, () => {
    services.deactivate(op.resource);
    return OCF.ok;
  });
}

function promote(run: AgentRun, lengthMs: number): void {
  const { services, op } = run;
  startJob(run, lengthMs, (isCanceled) => {
    if (!isCanceled) services.setPromoted(op.resource, true);
  });
  finish(run, lengthMs, () =>
    services.get(op.resource)?.isPromoted === true ? OCF.ok : OCF.error,
  );
}

function demote(run: AgentRun, lengthMs: number): void {
  const { services, op } = run;
  services.cancelJob(op.resource);
  finish(run, lengthMs, () => {
    services.setPromoted(op.resource, false);
    return services.get(op.resource) === undefined ? OCF.notRunning : OCF.ok;
  });
}

/** Hands the service over to the target in one step. Until then, a stop on either node aborts the migration. */
function migrate(run: AgentRun, lengthMs: number): void {
  const { services, op } = run;
  const name = op.parameters['CRM_meta_migrate_target'] ?? '';
  const target = run.servicesOf(name);
  let hasMoved = false;
  const job = startJob(run, lengthMs, (isCanceled) => {
    if (target?.jobs.get(op.resource) !== job) return;
    target.jobs.delete(op.resource);
    if (isCanceled || !isHealthy(run) || run.servicesOf(name) === undefined) return;
    services.deactivate(op.resource);
    target.activate(op.resource, true);
    hasMoved = true;
  });
  if (target !== undefined) job.push(target);
  target?.jobs.set(op.resource, job);
  finish(run, lengthMs, () => (hasMoved ? OCF.ok : OCF.error));
}

function monitor({ services, op }: AgentRun): number {
  const service = services.get(op.resource);
  if (service === undefined) return OCF.notRunning;
  if (service.isPromoted) return service.isHealthy ? OCF.promoted : OCF.promotedFailed;
  return service.isHealthy ? OCF.ok : OCF.error;
}
