/**
 * Simulates the resource agents and fence devices of a test cluster, and builds the inputs that report their results.
 */
import { raceDelaysAgainst } from '@holdfast/controller';
import { epochMs, milliseconds } from '@holdfast/base';
import type { NodeEffect, NodeInput } from '@holdfast/node';
import type { Cluster, Host } from './hosts.ts';

/** Returns true while the host waits for the delay that the cluster adds to a pair without one. */
export function isInAddedDelay(c: Cluster, { name, isUp, held, machine }: Host): boolean {
  if (!isUp || held !== undefined || c.cutOff.has(name)) return false;
  return [...machine.fencer.jobs.values()].some(
    ({ phase, target }) =>
      phase.kind === 'delaying' && raceDelaysAgainst(machine.controller, target).addedMs > 0,
  );
}

export function runDevice(
  c: Cluster,
  host: Host,
  effect: NodeEffect & { kind: 'run-device' },
): NodeInput {
  const { action, target, device } = effect.run;
  const isCutOff = c.cutOff.has(host.name);
  // A query during a delay, or after an "on", finds the power on.
  if (
    action === 'status' &&
    (isInAddedDelay(c, host) ||
      host.machine.fencer.powerOns.some(({ run }) => run?.call === effect.call))
  )
    return {
      kind: 'device-result',
      call: effect.call,
      code: isCutOff ? 1 : 0,
      output: '',
      timedOut: false,
    };
  const told = action === 'off' ? c.device.off : action === 'status' ? c.device.status : 0;
  const code = isCutOff ? 1 : told;
  const output = action === 'list' ? c.hosts.map(({ name }) => name).join('\n') : '';
  if (action === 'off') c.log.push(`${host.name} shoots ${target}`);
  if (action === 'status') c.log.push(`${host.name} asks ${device} about ${target}`);
  const victim = c.hosts.find(({ name }) => name === target);
  if (action === 'off' && c.device.status === 2 && !isCutOff && victim !== undefined) {
    victim.isUp = false;
    victim.runs.clear();
  }
  return { kind: 'device-result', call: effect.call, code, output, timedOut: false };
}

export function endRun(
  c: Cluster,
  host: Host,
  { call, op }: Pick<NodeEffect & { readonly kind: 'run' }, 'call' | 'op'>,
  since: number,
): NodeInput {
  const { resource, task } = op;
  host.told.set(`${resource} ${task}`, op.parameters);
  // A fault on one host, such as `web monitor on a`, does not affect probes.
  const isProbe = task === 'monitor' && op.intervalMs === 0;
  const isBroken =
    c.broken.has(`${resource} ${task}`) ||
    (!isProbe && c.broken.has(`${resource} ${task} on ${host.name}`));
  if (['start', 'migrate_from'].includes(task)) host.runs.add(resource);
  if (task === 'stop' && !isBroken) host.runs.delete(resource);
  if (task === 'promote' && !isBroken) host.promoted.add(resource);
  if (task === 'demote' || task === 'stop') host.promoted.delete(resource);
  if (task !== 'monitor') c.log.push(`${resource} ${task} on ${host.name}`);
  const found = !host.runs.has(resource) ? 7 : host.promoted.has(resource) ? 8 : 0;
  const rc = isBroken ? 1 : task === 'monitor' ? found : 0;
  return {
    kind: 'exited',
    call,
    result: {
      rc,
      status: 'done',
      reason: '',
      output: '',
      startedAt: epochMs(1_700_000_000_000 + since),
      execMs: milliseconds(Math.max(1, c.time - since)),
    },
  };
}
