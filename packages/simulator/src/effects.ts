/** Performs the effects of a simulated host's ring and node state machines. */
import { type Note, OCF } from '@holdfast/base';
import type { NodeEffect } from '@holdfast/node';
import { type RingEffect, stepRing } from '@holdfast/totem';
import type { SimulatedDaemon, SimulatedHostFace as Host } from './host-face.ts';
import { plantForgottenOperations } from './planted-bugs.ts';
import { simulatedOpResult } from './services.ts';
import { drawInSimulation, reportViolation } from './simulation-context.ts';

/** Log events that duplicate the simulation's own log. */
const SAID_OTHERWISE: ReadonlySet<string> = new Set(['ring', 'membership']);

export function simulateRingEffect(host: Host, daemon: SimulatedDaemon, effect: RingEffect): void {
  const { network } = host.setup;
  switch (effect.kind) {
    case 'persist-ring-seq':
      host.disk.ringSeq = effect.seq;
      return;
    case 'send':
      network.send(host.id, effect.to, effect.bytes);
      return;
    case 'delivered':
      host.watch.delivered(host, effect.from, effect.payload);
      daemon.jobs.push({ kind: 'node', input: { kind: 'ring', event: effect } });
      return;
    case 'transitional':
    case 'regular':
      if (effect.kind === 'regular') {
        daemon.isOutdated = false;
        if (effect.members.length > 1) daemon.hasCompany = true;
        host.tell(
          `ring ${effect.ringId.representative}.${effect.ringId.seq}: members ${effect.members.join(' ')}`,
        );
      }
      host.watch.membership(host, effect);
      daemon.jobs.push({ kind: 'node', input: { kind: 'ring', event: effect } });
      return;
    case 'refused':
      host.tell('the ring rejected a message');
      return;
    case 'note':
      tellNote(host, effect);
      return;
  }
}

const OF_THE_DISK = ['disk-prepare', 'disk-commit', 'disk-discard', 'disk-store'] as const;
const OF_AGENTS = ['run', 'kill', 'run-device', 'kill-device'] as const;

type Kind<Name extends NodeEffect['kind']> = Extract<NodeEffect, { kind: Name }>;

function isOneOf<Name extends NodeEffect['kind']>(
  effect: NodeEffect,
  names: readonly Name[],
): effect is Kind<Name> {
  return names.some((name) => name === effect.kind);
}

export function simulateNodeEffect(host: Host, daemon: SimulatedDaemon, effect: NodeEffect): void {
  if (isOneOf(effect, OF_THE_DISK)) toDisk(host, daemon, effect);
  else if (isOneOf(effect, OF_AGENTS)) toAgents(host, daemon, effect);
  else simulateOtherEffect(host, daemon, effect);
}

function simulateOtherEffect(
  host: Host,
  daemon: SimulatedDaemon,
  effect: Exclude<NodeEffect, { kind: (typeof OF_THE_DISK)[number] | (typeof OF_AGENTS)[number] }>,
): void {
  switch (effect.kind) {
    case 'multicast': {
      const { payload } = effect;
      const said = host.setup.forgetsOrders ? plantForgottenOperations(payload) : payload;
      daemon.jobs.push({ kind: 'ring', input: { ...effect, payload: said } });
      return;
    }
    case 'persist-quorum':
      host.disk.quorum = effect.record;
      return;
    case 'persist-attributes':
      host.disk.attributes = effect.attributes;
      return;
    case 'persist-fences':
      host.disk.fences = effect.text;
      return;
    case 'fenced-alive':
      endAttributes(host);
      host.crashDaemon(true);
      return;
    case 'schedule':
      plan(host, effect);
      return;
    case 'answer':
      host.watch.answered(host, effect.id, effect.answer, daemon.requests.delete(effect.id));
      return;
    case 'leave':
      if (effect.isForced === true) host.crashDaemon(true);
      else leave(host, daemon, effect);
      return;
    case 'engage-watchdog':
      host.watchdog?.engage();
      return;
    case 'check-view':
      checkView(host, daemon);
      return;
    case 'qdevice':
      host.setup.arbitrator?.carryOut(host, effect.effect);
      return;
    case 'reread':
    case 'take-over':
    case 'alert':
    case 'repeat':
    case 'end-repeat':
    case 'member-message':
    case 'secret-file':
      // Reloads, secrets, alerts, log requests and repeated monitors are not simulated.
      return;
    case 'note':
      tellNote(host, effect);
      return;
  }
}

function checkView(host: Host, daemon: SimulatedDaemon): void {
  for (const seen of stepRing(daemon.ring, { kind: 'tick' }, host.now()))
    simulateRingEffect(host, daemon, seen);
  const { voidUpTo } = daemon.ring;
  daemon.jobs.push({ kind: 'node', input: { kind: 'view-checked', voidUpTo } });
}

/** Clears the node's attributes because the cluster continues without it. */
function endAttributes(host: Host): void {
  host.disk.attributes = undefined;
  host.watch.left(host);
}

function leave(host: Host, daemon: SimulatedDaemon, { stopped }: Kind<'leave'>): void {
  host.disk.stopped = stopped;
  endAttributes(host);
  for (const last of stepRing(daemon.ring, { kind: 'leave' }, host.now())) {
    if (last.kind === 'send') host.setup.network.send(host.id, last.to, last.bytes);
  }
  host.left();
}

function toDisk(
  host: Host,
  daemon: SimulatedDaemon,
  effect: Kind<(typeof OF_THE_DISK)[number]>,
): void {
  host.disk.ask(effect, ({ token, failure }) => {
    inDaemon(host, daemon, () => {
      host.nodeInput({ kind: 'disk', token, failure });
    });
  });
}

function toAgents(
  host: Host,
  daemon: SimulatedDaemon,
  effect: Kind<'run' | 'kill' | 'run-device' | 'kill-device'>,
): void {
  switch (effect.kind) {
    case 'run':
      runAgent(host, daemon, effect);
      return;
    case 'kill':
      daemon.calls.get(effect.call)?.();
      return;
    case 'run-device':
      runDevice(host, daemon, effect);
      return;
    case 'kill-device':
      daemon.deviceCalls.delete(effect.call);
      return;
  }
}

/**
 * Delivers an external response to the daemon that made the request. If the host is frozen, delivery waits until it
 * thaws.
 */
function inDaemon(host: Host, daemon: SimulatedDaemon, run: () => void): void {
  if (host.daemon === daemon) host.laterInDaemonNow(run);
}

function tellNote(host: Host, { severity, event, text, fields }: Note): void {
  if (severity === 'debug' || SAID_OTHERWISE.has(event)) return;
  if (event.startsWith('op-') && fields?.node !== host.name) return;
  host.tell(`[${event}] ${text}`);
}

function plan(host: Host, { seq, cib }: NodeEffect & { kind: 'schedule' }): void {
  const { planner, stage, clock, spent } = host.setup;
  const started = clock();
  const planned = planner(cib, host.wallMs());
  spent.scheduleMs += clock() - started;
  spent.schedules += 1;
  // A decision that a thawed node makes before it has contacted its peers is invalid.
  if (host.daemon?.isOutdated !== true)
    host.watch.decided(host, { cib, wallMs: host.wallMs(), graph: planned.graph });
  const waitMs = drawInSimulation(stage.dice, 2, stage.dice.chance(1, 10) ? 1500 : 40);
  host.laterInDaemon(waitMs, () => {
    host.nodeInput({ kind: 'scheduled', seq, ...planned });
  });
}

/** Checks that no action that was requested before a freeze starts after the freeze. */
function checkOutdated(host: Host, { isOutdated }: SimulatedDaemon, what: string): void {
  if (isOutdated)
    reportViolation(
      host.setup.stage,
      'frozen-acts',
      `${host.name} starts ${what}, which was requested before the host froze`,
    );
}

function runAgent(
  host: Host,
  daemon: SimulatedDaemon,
  { call, op }: NodeEffect & { kind: 'run' },
): void {
  host.watchdog?.beforeRunning(op.task);
  const { stage, power } = host.setup;
  checkOutdated(host, daemon, `${op.task} of ${op.resource}`);
  const what = `${op.resource} ${op.task}${op.intervalMs > 0 ? ` every ${op.intervalMs} ms` : ''}`;
  if (op.task !== 'monitor' || op.intervalMs === 0) host.tell(`runs ${what}`);
  if (op.task === 'start' && host.services.active.get(op.resource) === 'running')
    reportViolation(
      stage,
      'started-twice',
      `${op.resource} is started on ${host.name} while already running there`,
    );
  const startedAt = stage.agenda.now();
  const wallMs = host.wallMs();
  const { lengthMs, birth, end } = host.services.begin(op, () => power.isReachable(host.name));
  const run = host.agents.begin(op, wallMs);
  host.watch.operationStarted(host, op);
  const exit = (rc: number): void => {
    daemon.calls.delete(call);
    const result = simulatedOpResult(rc, wallMs, stage.agenda.now() - startedAt);
    host.nodeInput({ kind: 'exited', call, result });
  };
  daemon.calls.set(call, () => {
    if (!host.agents.end(run, undefined)) return;
    host.watch.operationEnded(host, op, OCF.error);
    host.laterInDaemon(drawInSimulation(stage.dice, 1, 20), () => {
      exit(1);
    });
  });
  if (birth !== undefined)
    host.laterOnMachine(birth.afterMs, () => {
      birth.run(!run.isOver);
    });
  if (lengthMs === undefined) {
    host.tell(`${what} hangs`);
    return;
  }
  host.laterOnMachine(lengthMs, () => {
    if (run.isOver) return;
    const rc = end();
    host.agents.end(run, rc);
    if (host.daemon === daemon) host.watch.operationEnded(host, op, rc);
    if (rc !== OCF.ok && !(op.task === 'monitor' && rc === OCF.notRunning))
      host.tell(`${what} exits with code ${rc}`);
    if (host.daemon === daemon) exit(rc);
  });
}

function runDevice(
  host: Host,
  daemon: SimulatedDaemon,
  { call, run }: NodeEffect & { kind: 'run-device' },
): void {
  const { power } = host.setup;
  host.tell(`calls ${run.device}: ${run.action} ${run.plug}`);
  if (run.action === 'off') {
    host.watch.shoots(host, run.target);
    checkOutdated(host, daemon, `fencing of ${run.target}`);
  }
  daemon.deviceCalls.add(call);
  power.run(host.name, run, ({ code, output }) => {
    inDaemon(host, daemon, () => {
      if (!daemon.deviceCalls.delete(call)) return;
      host.tell(`${run.device} returns ${code} for ${run.action} ${run.plug}`);
      host.nodeInput({ kind: 'device-result', call, code, output, timedOut: false });
    });
  });
}
