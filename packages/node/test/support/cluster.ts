/**
 * Whole nodes over a perfect ring: messages are ordered by one list, views change when the test says
 * so, disks and agents answer at once. For what nodes decide together; the simulator does the rest.
 */
import { type CallId, epochMs, type Instant, instant, milliseconds } from '@holdfast/base';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import { parseXml, replaceChild, firstChild } from '@holdfast/cib';
import { type OperatorAnswer, type OperatorRequest } from '@holdfast/controller';
import { type NodeEffect, type NodeInput, stepNode } from '@holdfast/node';
import { schedule } from '@holdfast/scheduler';
import { endRun, runDevice } from './agents.ts';
import { type HostDiskEffect, takePreparedCib, writeHostDisk } from './host-disk.ts';
import { type Cluster, type Host, machineOf } from './hosts.ts';

export { cluster, type Cluster, type Host } from './hosts.ts';

/** Powers a host on: a new life, with what its disk holds. */
export function boot(c: Cluster, host: Host): void {
  host.runs.clear();
  host.promoted.clear();
  host.disk.stopped = undefined;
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

/** The hosts that hear each other from now on; each of them gets a new view. */
export function form(c: Cluster, members: readonly Host[]): void {
  beginView(c, members);
  settle(c);
}

/** The same, while the members have yet to agree. */
export function beginView(c: Cluster, members: readonly Host[]): void {
  c.ringSeq += 4;
  c.view = members;
  const [first] = members;
  if (first === undefined) return;
  const event = {
    kind: 'regular',
    ringId: { representative: first.id, seq: c.ringSeq },
    members: members.map(({ id }) => id),
    protocol: c.protocol,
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

/** A configuration given as the inside of `<configuration>`. */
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

/** Delivers what was said, to all members in one order, until nobody says anything more. */
export function settle(c: Cluster): void {
  for (let round = 0; round < 5000; round += 1) if (!deliverNext(c)) return;
  throw new Error('the nodes do not come to rest');
}

/** The next message, to all members; false: there is none. */
export function deliverNext(c: Cluster): boolean {
  deliveryLimitOf(c)();
  for (let ask = c.questions.shift(); ask !== undefined; ask = c.questions.shift()) ask();
  const message = c.stream.shift();
  if (message === undefined) {
    const write = c.writes.shift();
    write?.();
    return write !== undefined || endGathering(c);
  }
  const { from, payload, view } = message;
  if (view !== c.ringSeq) return true;
  for (const host of c.view)
    if (host.isUp) feed(c, host, { kind: 'ring', event: { kind: 'delivered', from, payload } });
  return true;
}

const deliveryLimits = new WeakMap<Cluster, () => boolean>();

/** Bounds every loop around `deliverNext`, including one that waits for a message in vain. */
function deliveryLimitOf(c: Cluster): () => boolean {
  const limit = deliveryLimits.get(c) ?? loopLimit('the cluster reaches the expected state');
  deliveryLimits.set(c, limit);
  return limit;
}

/** The next batch of changes waits for others: so much time passes by itself. */
function endGathering(c: Cluster): boolean {
  const first = c.view.find(({ isUp, machine }) => {
    const { gathering } = machine.controller;
    return isUp && gathering?.isEndSaid === false;
  });
  const until = first?.machine.controller.gathering?.until;
  if (until === undefined) return false;
  c.time = Math.max(c.time, until);
  for (const host of c.view) if (host.isUp) feed(c, host, { kind: 'tick' });
  return c.stream.length > 0;
}

/** A tick at least so often, as the world would give when it is due. */
const TICK_MS = 500;

/** Lets time pass: what is due is done. */
export function pass(c: Cluster, ms: number): void {
  const until = c.time + ms;
  while (c.time < until) {
    c.time = Math.min(until, c.time + TICK_MS);
    for (const host of c.hosts) if (host.isUp) feed(c, host, { kind: 'tick' });
    settle(c);
  }
}

/** Its processes do not run any more; what comes in waits. */
export function freeze(host: Host): void {
  host.held = [];
}

/** It runs again. `isOver`: the others have given it up, as its ring finds out. */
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
  for (const effect of stepNode(host.machine, input, now)) perform(c, host, effect);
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
      onDisk(c, host, effect);
      return;
    case 'persist-quorum':
      host.quorum = effect.record;
      return;
    case 'persist-attributes':
      host.disk.attributes = effect.attributes;
      return;
    case 'persist-fences':
      host.disk.fences = effect.text;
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
      onRun(c, host, effect.call, effect.op);
      return;
    case 'run-device':
      if (c.isSlow)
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
    case 'member-message':
      return;
    case 'alert':
      host.alerts.push(effect.event);
      return;
    case 'leave':
      host.isUp = false;
      host.disk.stopped = effect.stopped;
      c.log.push(`${host.name} leaves`);
      return;
    case 'engage-watchdog':
    case 'kill':
    case 'kill-device':
    case 'qdevice':
    case 'repeat':
    case 'end-repeat':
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

/** Slow devices have done what they were asked, one after the other. */
export function answerDevices(c: Cluster): void {
  for (let next = c.unanswered.shift(); next !== undefined; next = c.unanswered.shift()) {
    next();
    settle(c);
  }
}

function onDisk(c: Cluster, host: Host, effect: HostDiskEffect): void {
  const { life } = host;
  const write = (): void => {
    if (!host.isUp || host.life !== life) return;
    const failure = writeHostDisk(host.disk, effect);
    feed(c, host, { kind: 'disk', token: effect.token, failure });
  };
  if (c.slowDisks.has(host)) c.writes.push(write);
  else write();
}

function onRun(
  c: Cluster,
  host: Host,
  call: CallId,
  op: (NodeEffect & { readonly kind: 'run' })['op'],
): void {
  const { resource, task } = op;
  const what = `${resource} ${task}`;
  if (c.slow.has(what)) {
    c.log.push(`${what} begins on ${host.name}`);
    const { life } = host;
    const end = (): void => {
      if (host.isUp && host.life === life) feed(c, host, endRun(c, host, call, op));
    };
    c.running.push({ host, what, end });
    return;
  }
  feed(c, host, endRun(c, host, call, op));
}

/** What took its time has ended everywhere. */
export function endSlow(c: Cluster, what: string): void {
  c.slow.delete(what);
  const ended = c.running.filter((each) => each.what === what);
  for (const each of ended) {
    c.running.splice(c.running.indexOf(each), 1);
    each.end();
  }
  settle(c);
}
