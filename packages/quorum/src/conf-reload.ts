/**
 * Reloads corosync.conf. Every member rereads its own file. Then either all members apply the new configuration at the
 * same point in the message order, or none of them applies it (T6.30, T6.32).
 */
import { assert, type NodeId, note } from '@holdfast/base';
import { answerAsk } from './count.ts';
import type { VotingOrder } from './orders.ts';
import type { QuorumEffect, QuorumInput } from './protocol.ts';
import type { QuorumState, QuorumReload } from './state.ts';
import { memberName, differingDigests } from './view.ts';

/** Handles a delivered reload order, which makes every member reread its file. */
export function startReload(state: QuorumState, from: NodeId, ask: string): QuorumEffect[] {
  if (state.reload !== undefined) {
    return answerAsk(state, from, ask, {
      isDone: false,
      text: 'a reload is already in progress; try again',
    });
  }
  const of = `${from}/${ask}`;
  state.reload = { of, from, ask, readings: new Map(), staged: undefined };
  return [{ kind: 'reread', of }];
}

/**
 * Aborts a reload if the membership changes before all members have responded. Nothing has been applied at that point.
 */
export function stopReload(state: QuorumState): QuorumEffect[] {
  if (state.reload === undefined) return [];
  state.reload = undefined;
  return [
    note('warning', 'reload', 'the membership changed during a reload: nothing was reloaded'),
  ];
}

/** Stages the configuration that this member has reread and multicasts the result. */
export function onReread(
  state: QuorumState,
  of: string,
  reading: (QuorumInput & { kind: 'reread' })['reading'],
): QuorumEffect[] {
  const { reload } = state;
  if (reload?.of !== of) return [];
  switch (reading.kind) {
    case 'config': {
      reload.staged = reading.config;
      const { digests, config } = reading;
      return [told({ of, fault: null, digests, running: config.digests })];
    }
    case 'fault':
      return [told({ of, fault: reading.text, digests: {}, running: {} })];
  }
}

function told(reading: Omit<VotingOrder & { kind: 'reread' }, 'kind'>): QuorumEffect {
  return { kind: 'order', order: { kind: 'reread', ...reading } };
}

/**
 * Handles the delivery of one member's result. When the last result arrives, the outcome of the reload is decided on
 * all members.
 */
export function onRereadOrder(
  state: QuorumState,
  from: NodeId,
  order: VotingOrder & { kind: 'reread' },
): QuorumEffect[] {
  const { reload } = state;
  if (reload?.of !== order.of) return [];
  reload.readings.set(from, order);
  if (!state.members.every(({ id }) => reload.readings.has(id))) return [];
  state.reload = undefined;
  const refusal = refusalOf(state, reload);
  if (refusal !== undefined) {
    const text = `the configuration was not reloaded on any node: ${refusal}`;
    const loud = note('error', 'reload', text);
    return [loud, ...answerAsk(state, reload.from, reload.ask, { isDone: false, text })];
  }
  const names = state.members.map(({ id }) => memberName(state, id)).join(', ');
  const text = `reloaded on ${names}`;
  return [
    ...takeOver(state, reload),
    note('notice', 'reload', text),
    ...answerAsk(state, reload.from, reload.ask, { isDone: true, text }),
  ];
}

/**
 * Returns an error naming the members whose file is unreadable or differs from that of the requesting member, or
 * undefined if all files match.
 */
function refusalOf(state: QuorumState, { readings, from }: QuorumReload): string | undefined {
  for (const [id, { fault }] of readings) {
    if (fault !== null) return `${memberName(state, id)}: ${fault}`;
  }
  const caller = readings.get(from)?.digests;
  assert(caller !== undefined, 'the member that requested the reload has reported its file');
  const others = [...readings]
    .map(([id, { digests }]) => ({ id, sections: differingDigests(caller, digests) }))
    .filter(({ sections }) => sections.length > 0)
    .map(({ id, sections }) => `${memberName(state, id)} differs in ${sections.join(' and ')}`);
  if (others.length === 0) return undefined;
  return `${others.join('; ')}, compared with ${memberName(state, from)}; make the files identical first`;
}

/**
 * Applies the staged configuration. Expected votes are reset only if the file changes them, so an earlier reduction
 * is preserved.
 */
function takeOver(state: QuorumState, { of, staged, readings }: QuorumReload): QuorumEffect[] {
  if (staged === undefined) return [];
  const { config } = state;
  // The device's votes were added to the expected votes when the device was first seen, so they are subtracted when it
  // is removed.
  const hasLessDevice = (staged.device?.votes ?? 0) < (config.device?.votes ?? 0);
  if (staged.expectedVotes !== config.expectedVotes || hasLessDevice) {
    state.expectedVotes = staged.expectedVotes;
    state.highestVotes = staged.expectedVotes;
  }
  state.config = staged;
  if (!staged.waitForAll) state.isWaiting = false;
  state.members = state.members.map((member) => ({
    ...member,
    info: {
      ...member.info,
      votes: staged.votes.get(member.id) ?? member.info.votes,
      digests: readings.get(member.id)?.running ?? member.info.digests,
    },
  }));
  return [{ kind: 'take-over', of }];
}
