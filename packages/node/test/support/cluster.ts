/**
 * Runs complete nodes on an ideal ring. A single queue orders all messages, views change only when the test changes
 * them, and disks and agents respond immediately. Use it to test decisions that nodes make together; the simulator
 * covers everything else.
 */
import { RING_PROTOCOL_VERSIONS } from '@holdfast/totem';
import { epochMs, type Instant, instant, milliseconds } from '@holdfast/base';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import { parseXml, replaceChild, firstChild } from '@holdfast/cib';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import { checkNodeInvariants, type NodeEffect, type NodeInput, stepNode } from '@holdfast/node';
import { schedule } from '@holdfast/scheduler';
import { isInAddedDelay, runDevice } from './agents.ts';
import { onDisk, onRun } from './completions.ts';
import { takePreparedCib } from './host-disk.ts';
import { type Cluster, type Host, machineOf } from './hosts.ts';

export { cluster, type Cluster, type Host } from './hosts.ts';

/** Powers a host on as a new incarnation, with the state stored on its disk. */
export function boot(c: Cluster, host: Host): void {
  host.runs.clear();
  host.promoted.clear();
  host.disk.stopped = undefined;
  host.disk.active = undefined;
  restart(c, host);
}

/** Starts a new daemon on a host that has stayed up, so that its services keep running. */
export function restart(c: Cluster, host: Host): void {
  host.life += 1;
  host.ringSeq = 0;
  host.isUp = true;
  takePreparedCib(host.disk);
  const twoNode = host.machine.config.quorum.twoNode;
  const names = c.hosts.map(({ name }) => name);
  host.machine = machineOf(
    { self: host.id, names, twoNode, life: host.life, watchdogMs: c.watchdogMs },
    host.disk,
  );
  host.disk.stopped = undefined;
  feed(c, host, { kind: 'clock', wall: epochMs(1_700_000_000_000 + c.time) });
}

/** Forms a new view of the given hosts and runs until the cluster is idle, which includes a new daemon's search for peers. */
export function form(c: Cluster, members: readonly Host[]): void {
  beginView(c, members);
  settle(c);
  for (const { machine } of members) {
    const { startupWait } = machine.controller.scheduling;
    if (typeof startupWait === 'number') pass(c, startupWait - c.time);
  }
}

/** Starts a new view like `form`, but returns before the members have agreed on it. */
export function beginView(c: Cluster, members: readonly Host[]): void {
  c.ringSeq += 4;
  c.view = members;
  const [first] = members;
  if (first === undefined) return;
  const event = {
    kind: 'regular',
    ringId: { representative: first.id, seq: c.ringSeq },
    members: members.map(({ id }) => id),
    protocol: RING_PROTOCOL_VERSIONS.newest,
  } as const;
  for (const host of members) {
    const stayed = members.filter(
      (each) => each === host || (each.ringSeq === host.ringSeq && host.ringSeq > 0),
    );
    const transitional = {
      ...event,
      kind: 'transitional',
      members: stayed.map(({ id }) => id),
    } as const;
    feed(c, host, { kind: 'ring', event: transitional });
    feed(c, host, { kind: 'ring', event });
  }
  for (const host of members) host.ringSeq = c.ringSeq;
}

export function ask(
  c: Cluster,
  host: Host,
  request: OperatorRequest,
): () => OperatorAnswer | undefined {
  c.requests += 1;
  const id = `request-${c.requests}`;
  feed(c, host, { kind: 'request', id, request });
  settle(c);
  return () => host.answers.get(id);
}

/** Replaces the configuration. `inside` is the content of the `<configuration>` element. */
export function configure(
  c: Cluster,
  host: Host,
  inside: string,
): () => OperatorAnswer | undefined {
  const parsed = parseXml(`<configuration>${inside}</configuration>`);
  if (!parsed.ok) throw new Error(parsed.fault.what);
  const { root } = host.machine.controller.store;
  const old = firstChild(root, 'configuration');
  if (old === undefined) throw new Error('no configuration');
  const base = `${root.attributes['admin_epoch'] ?? '0'}.${root.attributes['epoch'] ?? '0'}`;
  return ask(c, host, {
    kind: 'replace-configuration',
    base,
    root: replaceChild(root, old, parsed.value),
    user: 'test',
  });
}

/** Delivers messages to all members in the same order until none are left. */
export function settle(c: Cluster): void {
  for (let round = 0; round < 5000; round += 1) if (!deliverNext(c)) return;
  throw new Error('the nodes do not come to rest');
}

/** Delivers the next message to all members. Returns false if there is none. */
export function deliverNext(c: Cluster): boolean {
  deliveryLimitOf(c)();
  for (let ask = c.questions.shift(); ask !== undefined; ask = c.questions.shift()) ask();
  const message = c.stream.shift();
  if (message === undefined) {
    const write = c.writes.shift();
    write?.();
    return write !== undefined || endGathering(c) || passAddedDelay(c);
  }
  const { from, payload, view } = message;
  if (view !== c.ringSeq) return true;
  for (const host of c.view)
    if (host.isUp) feed(c, host, { kind: 'ring', event: { kind: 'delivered', from, payload } });
  return true;
}

const deliveryLimits = new WeakMap<Cluster, () => boolean>();

/**
 * Returns the limit that bounds every loop around `deliverNext`, including one that waits for a message that never
 * comes.
 */
function deliveryLimitOf(c: Cluster): () => boolean {
  const limit = deliveryLimits.get(c) ?? loopLimit('the cluster reaches the expected state');
  deliveryLimits.set(c, limit);
  return limit;
}

/**
 * If the next batch is waiting for more changes, advances the time to the end of that wait. Returns true if this
 * produced a message.
 */
function endGathering(c: Cluster): boolean {
  const first = c.view.find(({ isUp, machine }) => {
    const { gathering } = machine.controller.ring;
    return isUp && gathering?.isEndSaid === false;
  });
  const until = first?.machine.controller.ring.gathering?.until;
  if (until === undefined) return false;
  c.time = Math.max(c.time, until);
  for (const host of c.view) if (host.isUp) feed(c, host, { kind: 'tick' });
  return c.stream.length > 0;
}

/** Maximum interval between ticks. The real driver would tick at each deadline. */
const TICK_MS = 500;

/** Advances the time during the delay that the cluster adds to a pair without one, which the tests of `world` cover. */
function passAddedDelay(c: Cluster): boolean {
  if (!c.view.some((host) => isInAddedDelay(c, host))) return false;
  c.time += TICK_MS;
  for (const host of c.hosts) if (host.isUp) feed(c, host, { kind: 'tick' });
  return true;
}

/** Advances the time and runs everything that becomes due. */
export function pass(c: Cluster, ms: number, tickMs = TICK_MS): void {
  const until = c.time + ms;
  while (c.time < until) {
    c.time = Math.min(until, c.time + tickMs);
    for (const host of c.hosts) if (host.isUp) feed(c, host, { kind: 'tick' });
    settle(c);
  }
}

/** Freezes a host. Its inputs are queued until `thaw`. */
export function freeze(host: Host): void {
  host.held = [];
}

/** Resumes a frozen host. If `isOver` is set, its ring reports that the other nodes have dropped it. */
export function thaw(c: Cluster, host: Host, isOver: boolean): void {
  const held = host.held ?? [];
  host.held = undefined;
  host.voidUpTo = isOver ? c.ringSeq : 0;
  for (const input of held) feed(c, host, input);
  settle(c);
}

export function feed(c: Cluster, host: Host, input: NodeInput): void {
  if (host.held !== undefined) {
    host.held.push(input);
    return;
  }
  const now: Instant = instant(c.time);
  const effects = stepNode(host.machine, input, now);
  checkNodeInvariants(host.machine);
  for (const effect of effects) perform(c, host, effect);
}

function perform(c: Cluster, host: Host, effect: NodeEffect): void {
  switch (effect.kind) {
    case 'multicast': {
      const { payload, isSafe } = effect;
      c.stream.push({ from: host.id, payload, isSafe, view: c.ringSeq });
      return;
    }
    case 'disk-prepare':
    case 'disk-commit':
    case 'disk-discard':
    case 'disk-store':
      onDisk(c, host, effect, feed);
      return;
    case 'persist-quorum':
      host.quorum = effect.record;
      return;
    case 'persist-attributes':
      host.disk.attributes = effect.attributes;
      return;
    case 'persist-active':
      host.disk.active = effect.resources;
      return;
    case 'persist-fences':
      host.disk.fences = effect.text;
      return;
    case 'persist-resume':
      feed(c, host, { kind: 'resume-stored', revision: effect.revision, failure: undefined });
      return;
    case 'persist-power-on':
      feed(c, host, { kind: 'power-on-stored', revision: effect.revision });
      return;
    case 'secret-file': {
      const { id, resource, parameter, value } = effect;
      const fault = host.disk.fails ?? null;
      if (fault === null) host.secrets.set(`${resource}/${parameter}`, value);
      feed(c, host, { kind: 'secret-file-end', id, fault });
      return;
    }
    case 'fenced-alive':
      host.isUp = false;
      c.log.push(`${host.name} ends: it is counted as off`);
      return;
    case 'schedule': {
      const now = epochMs(1_700_000_000_000 + c.time);
      const { graph, notes, recheckAt } = schedule({ cib: effect.cib, now });
      const recheckInMs =
        recheckAt === undefined ? undefined : milliseconds(Math.max(0, recheckAt - now));
      feed(c, host, { kind: 'scheduled', seq: effect.seq, graph, notes, recheckInMs });
      return;
    }
    case 'run':
      onRun(c, host, effect, feed);
      return;
    case 'run-device':
      // This harness does not detect silence. The tests of `world` cover power queries.
      if (effect.run.isPowerQuery === true) return;
      if (c.isSlow && !isInAddedDelay(c, host))
        c.unanswered.push(() => {
          feed(c, host, runDevice(c, host, effect));
        });
      else feed(c, host, runDevice(c, host, effect));
      return;
    case 'answer':
      host.answers.set(effect.id, effect.answer);
      return;
    case 'note':
      host.said.push(`${effect.event}: ${effect.text}`);
      host.notes.push(effect);
      return;
    case 'alert':
      host.alerts.push(effect.event);
      return;
    case 'leave':
      host.isUp = false;
      host.disk.stopped = effect.stopped;
      c.log.push(`${host.name} leaves`);
      return;
    case 'member-message':
    case 'loan-task':
    case 'watch-peers':
    case 'neighbor-task':
    case 'exclude-peer':
    case 'persist-power-records':
    case 'engage-watchdog':
    case 'kill':
    case 'kill-device':
    case 'qdevice':
      return;
    case 'reread':
      if (host.file !== undefined)
        feed(c, host, { kind: 'reread', of: effect.of, reading: host.file });
      return;
    case 'check-view':
      c.questions.push(() => {
        feed(c, host, { kind: 'view-checked', voidUpTo: host.voidUpTo });
      });
      return;
    case 'take-over':
      host.said.push('takes its file over');
      return;
  }
}

/** Completes the pending calls to slow fence devices, one at a time. */
export function answerDevices(c: Cluster): void {
  for (let next = c.unanswered.shift(); next !== undefined; next = c.unanswered.shift()) {
    next();
    settle(c);
  }
}

/** Completes the given slow operation on all hosts. */
export function endSlow(c: Cluster, what: string): void {
  c.slow.delete(what);
  const ended = c.running.filter((each) => each.what === what);
  for (const each of ended) {
    c.running.splice(c.running.indexOf(each), 1);
    each.end();
  }
  settle(c);
}
