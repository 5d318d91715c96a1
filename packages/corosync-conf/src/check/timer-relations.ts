/** Checks for timer combinations that Corosync accepts but that do not work well (rules T3.3, T3.4). */
import type { CheckedSection } from './check.ts';
import { addWarning, type ConfFindings } from '../fault.ts';
import type { TotemConf } from '../model.ts';

type Timers = Pick<
  TotemConf,
  | 'effectiveTokenMs'
  | 'effectiveConsensusMs'
  | 'tokenRetransmitMs'
  | 'tokenRetransmitsBeforeLoss'
  | 'holdMs'
  | 'joinMs'
  | 'mergeMs'
  | 'windowSize'
  | 'maxMessages'
>;

type Relation = {
  /** The keys that can violate the relation. No warning is given unless one of them is set explicitly. */
  readonly keys: readonly string[];
  readonly isBroken: (timers: Timers) => boolean;
  readonly what: (timers: Timers) => string;
  readonly wayOut: string;
};

const RELATIONS: readonly Relation[] = [
  {
    keys: ['token_retransmit', 'token', 'token_retransmits_before_loss_const'],
    isBroken: (timers) =>
      timers.tokenRetransmitMs * timers.tokenRetransmitsBeforeLoss >= timers.effectiveTokenMs,
    what: (timers) =>
      `leaves no time for ${timers.tokenRetransmitsBeforeLoss} retransmissions at ${timers.tokenRetransmitMs} ms intervals within a token timeout of ${timers.effectiveTokenMs} ms`,
    wayOut: 'leave token_retransmit unset so that it is calculated automatically',
  },
  {
    keys: ['hold', 'token_retransmit', 'token'],
    isBroken: (timers) => timers.holdMs >= timers.tokenRetransmitMs,
    what: (timers) =>
      `holds an idle token for ${timers.holdMs} ms, but the token is retransmitted after ${timers.tokenRetransmitMs} ms`,
    wayOut: 'leave hold unset so that it is calculated automatically',
  },
  {
    keys: ['merge', 'token'],
    isBroken: (timers) => timers.mergeMs >= timers.effectiveTokenMs,
    what: (timers) =>
      `checks for other rings every ${timers.mergeMs} ms, an interval at least as long as the token timeout`,
    wayOut: 'lower merge',
  },
  {
    keys: ['join', 'consensus'],
    isBroken: (timers) =>
      timers.effectiveConsensusMs >= timers.joinMs &&
      timers.effectiveConsensusMs <= 2 * timers.joinMs,
    what: (timers) =>
      `allows a join message to be sent at most twice within a consensus timeout of ${timers.effectiveConsensusMs} ms`,
    wayOut: 'lower join or raise consensus',
  },
  {
    keys: ['max_messages', 'window_size'],
    isBroken: (timers) => timers.windowSize < timers.maxMessages,
    what: (timers) =>
      `allows one node to send ${timers.maxMessages} messages per token visit, but limits the whole ring to ${timers.windowSize} per rotation`,
    wayOut: 'raise window_size',
  },
];

/** Adds a warning for every relation that an explicitly set key violates, at the line of the first such key. */
export function checkTimerRelations(
  totem: CheckedSection,
  timers: Timers,
  found: ConfFindings,
): void {
  for (const { keys, isBroken, what, wayOut } of RELATIONS) {
    const key = keys.find((each) => totem.integers.has(each));
    if (key === undefined || !isBroken(timers)) continue;
    const line = totem.integers.get(key)?.line ?? totem.line;
    addWarning(found, { line, key: `totem.${key}` }, what(timers), wayOut);
  }
}
