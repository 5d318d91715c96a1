/**
 * Calculates how long a device waits before it powers off a target. In a split, both sides fence each other and the
 * side protected by the longer delay survives. An invalid delay must therefore never be treated as zero.
 */
import {
  type Milliseconds,
  milliseconds,
  type NodeName,
  type Prng,
  sameNodeName,
} from '@holdfast/base';
import { parseDurationLeniently } from '@holdfast/cib';
import { type HostEntry, splitHostEntries } from './host-entries.ts';
import type { FenceDevice } from './fencer-types.ts';

/** The delay used if the configured one is invalid. */
export const UNREADABLE_DELAY_MS = milliseconds(60_000);

/** The shortest and longest delay. `isCapped` is set if the base delay exceeded `pcmk_delay_max`. */
export type DelayBounds = {
  readonly leastMs: Milliseconds;
  readonly mostMs: Milliseconds;
  readonly isCapped: boolean;
  readonly isUnreadable: boolean;
};

/**
 * Returns the delay range: `pcmk_delay_base` (one value, or a map by target) plus a random amount, up to a total of
 * `pcmk_delay_max`.
 */
export function delayBounds({ parameters }: FenceDevice, target: NodeName): DelayBounds {
  const base = readBaseDelay(parameters['pcmk_delay_base'] ?? '0', target);
  const most = parseDurationLeniently(parameters['pcmk_delay_max'] ?? '0');
  if (base === undefined || most === undefined) {
    const waitMs = milliseconds(Math.max(base ?? 0, UNREADABLE_DELAY_MS));
    return { leastMs: waitMs, mostMs: waitMs, isCapped: false, isUnreadable: true };
  }
  const isCapped = most > 0 && most < base;
  const leastMs = isCapped ? most : base;
  const mostMs = most > 0 ? most : base;
  return { leastMs, mostMs, isCapped, isUnreadable: false };
}

type Delay = Pick<DelayBounds, 'isCapped' | 'isUnreadable'> & {
  readonly waitMs: Milliseconds;
};

/** Returns a random delay within the bounds. */
export function randomFenceDelay(device: FenceDevice, target: NodeName, dice: Prng): Delay {
  const { leastMs, mostMs, isCapped, isUnreadable } = delayBounds(device, target);
  const waitMs =
    mostMs === leastMs ? leastMs : milliseconds(leastMs + dice.below(mostMs - leastMs + 1));
  return { waitMs, isCapped, isUnreadable };
}

/**
 * Parses `15s` or `haone:5s;hatwo:2s`; an entry without a name applies to all other nodes. Returns undefined if the
 * target's delay cannot be determined.
 */
function readBaseDelay(text: string, target: NodeName): Milliseconds | undefined {
  const entries = delayEntries(text);
  const own = entries.find(({ name }) => name !== undefined && sameNodeName(name, target));
  if (own !== undefined) return readDelayEntry(own);
  if (entries.some((entry) => readDelayEntry(entry) === undefined)) return undefined;
  const common = entries.find(({ name }) => name === undefined);
  return common === undefined ? milliseconds(0) : readDelayEntry(common);
}

/** Splits a delay into entries. A single value may contain a space (`2 min`); map entries have a name. */
export function delayEntries(text: string): readonly HostEntry[] {
  return /[:=;]/.test(text)
    ? splitHostEntries(text)
    : [{ name: undefined, value: text, isNested: false }];
}

export function readDelayEntry({ value, isNested }: HostEntry): Milliseconds | undefined {
  return isNested || value.includes(',') ? undefined : parseDurationLeniently(value);
}
