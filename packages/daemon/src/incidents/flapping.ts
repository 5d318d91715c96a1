/**
 * Recognizes a problem that keeps returning, and decides when it is reported.
 *
 * A flapping incident stays open until its findings have stopped changing. Meanwhile, the waits between its messages
 * grow, but a finding that is new, or that lasts much longer than before, is reported at once.
 */

/** The appearances of one finding. */
type Spell = {
  /** When the present appearance began, or null if the finding is gone. */
  sinceMs: number | null;
  longestMs: number;
  /** How often it has returned since the last message. */
  returns: number;
  isReported: boolean;
  /** Whether a message was sent during any appearance. */
  isKnown: boolean;
};

/** Outlasts an incident, and passes to the next one that has one of its findings. */
export type Recurrence = {
  readonly spells: Record<string, Spell>;
  /** How often the problem has appeared since `firstAtMs`. */
  count: number;
  firstAtMs: number;
  lastAtMs: number;
  /** The longest recent time between two appearances. */
  gapMs: number;
  changedAtMs: number;
  sentAtMs: number;
  /** The time between messages, or null unless the problem is flapping. */
  waitMs: number | null;
};

const MINUTE_MS = 60_000;
const FLAPPING_COUNT = 3;
const FLICKER_COUNT = 5;
const GAP_DECAY = 0.9;
const MEMORY_MS = 60 * MINUTE_MS;
const WAIT_MS = { first: 10 * MINUTE_MS, most: 24 * 60 * MINUTE_MS };
const CALM_MS_MIN = 5 * MINUTE_MS;
const NEWS_MS = { new: 15_000, lasting: 2 * MINUTE_MS };
/** The findings of one appearance do not all come at the same moment. */
const APPEARANCE_MS = 15_000;
const SPELLS_MAX = 30;

/** A clock that was set back must not hold up a message. */
export function hasPassed(waitMs: number, sinceMs: number, nowMs: number): boolean {
  return Math.abs(nowMs - sinceMs) >= waitMs;
}

export function newRecurrence(nowMs: number): Recurrence {
  const times = { firstAtMs: nowMs, lastAtMs: nowMs, changedAtMs: nowMs, sentAtMs: nowMs };
  return { spells: {}, count: 1, gapMs: 0, waitMs: null, ...times };
}

export function isFlapping(recurrence: Recurrence | undefined): boolean {
  return typeof recurrence?.waitMs === 'number';
}

export function isForgotten({ changedAtMs }: Recurrence, nowMs: number): boolean {
  return hasPassed(MEMORY_MS, changedAtMs, nowMs);
}

/** A service that flaps has further findings about the same resource, on either node. */
export function concerns({ spells }: Recurrence, key: string): boolean {
  const subjectOf = (text: string): string => text.split(' ')[1] ?? '';
  return Object.keys(spells).some(
    (each) => each === key || (subjectOf(key) !== '' && subjectOf(each) === subjectOf(key)),
  );
}

export function followSpells(recurrence: Recurrence, keys: readonly string[], nowMs: number): void {
  const { spells } = recurrence;
  for (const key of keys.filter((each) => !(each in spells))) {
    const gone = Object.keys(spells).filter((each) => spells[each]?.sinceMs === null);
    if (gone.length >= SPELLS_MAX) Reflect.deleteProperty(spells, gone[0] ?? '');
    spells[key] = { sinceMs: null, longestMs: 0, returns: 0, isReported: false, isKnown: false };
  }
  for (const [key, spell] of Object.entries(spells))
    if (keys.includes(key) !== (spell.sinceMs !== null)) toggle(recurrence, spell, nowMs);
}

function toggle(recurrence: Recurrence, spell: Spell, nowMs: number): void {
  const { sinceMs } = spell;
  if (sinceMs !== null) spell.longestMs = Math.max(spell.longestMs, nowMs - sinceMs);
  else if (isFlapping(recurrence)) countAppearance(recurrence, nowMs);
  else if (spell.isKnown) spell.returns = isForgotten(recurrence, nowMs) ? 1 : spell.returns + 1;
  spell.sinceMs = sinceMs === null ? nowMs : null;
  spell.isReported = false;
  recurrence.changedAtMs = nowMs;
}

export function isRelapseOf({ spells }: Recurrence, earlier: Recurrence): boolean {
  return Object.keys(spells).some((key) => earlier.spells[key]?.isKnown === true);
}

/** Continues the count of an incident that has ended. */
export function inherit(recurrence: Recurrence, earlier: Recurrence, nowMs: number): void {
  const { spells, firstAtMs: beganAtMs } = recurrence;
  for (const [key, old] of Object.entries(earlier.spells))
    spells[key] = { ...old, sinceMs: spells[key]?.sinceMs ?? null, returns: 0, isReported: false };
  recurrence.count = earlier.count;
  recurrence.firstAtMs = earlier.firstAtMs;
  recurrence.lastAtMs = earlier.lastAtMs;
  noteRelapse(recurrence, beganAtMs, nowMs);
}

/** Records a message. A relapse counts only now, so that neither planned moves nor the steps of one failover add up. */
export function noteMessage(recurrence: Recurrence, nowMs: number): void {
  const { waitMs, sentAtMs } = recurrence;
  const spells = Object.values(recurrence.spells);
  const returned = spells.find(({ sinceMs, returns }) => sinceMs !== null && returns > 0);
  if (waitMs === null && returned !== undefined) {
    if (isFlickering(recurrence)) recurrence.count += returned.returns - 1;
    noteRelapse(recurrence, returned.sinceMs ?? nowMs, nowMs);
  }
  if (waitMs !== null && hasPassed(waitMs, sentAtMs, nowMs))
    recurrence.waitMs = Math.min(2 * waitMs, WAIT_MS.most);
  for (const spell of spells) {
    // A message about flapping does not say that a finding has stayed.
    spell.isReported ||= !isFlapping(recurrence) || !spell.isKnown || isOverdue(spell, nowMs);
    spell.isKnown = true;
    spell.returns = 0;
  }
  recurrence.sentAtMs = nowMs;
}

/** Returns true if a finding keeps returning too soon for its incident to end. */
export function isFlickering({ spells }: Recurrence): boolean {
  return Object.values(spells).some(
    ({ sinceMs, returns }) => sinceMs !== null && returns >= FLICKER_COUNT,
  );
}

/** The flapping ends once the findings have been unchanged for this time. */
export function calmMs({ gapMs }: Recurrence): number {
  return Math.min(Math.max(CALM_MS_MIN, 3 * gapMs), MEMORY_MS);
}

export function isFlappingNewsDue(recurrence: Recurrence, nowMs: number): boolean {
  const { spells, waitMs, sentAtMs, changedAtMs } = recurrence;
  const present = Object.values(spells).filter(({ sinceMs }) => sinceMs !== null);
  if (present.some((spell) => !spell.isReported && isOverdue(spell, nowMs))) return true;
  return present.length > 0 && changedAtMs > sentAtMs && hasPassed(waitMs ?? 0, sentAtMs, nowMs);
}

function noteRelapse(recurrence: Recurrence, atMs: number, nowMs: number): void {
  if (hasPassed(MEMORY_MS, recurrence.lastAtMs, atMs))
    Object.assign(recurrence, { count: 0, firstAtMs: atMs });
  countAppearance(recurrence, atMs);
  if (recurrence.count < FLAPPING_COUNT) return;
  recurrence.waitMs = WAIT_MS.first;
  recurrence.sentAtMs = nowMs;
}

function countAppearance(recurrence: Recurrence, atMs: number): void {
  if (!hasPassed(APPEARANCE_MS, recurrence.lastAtMs, atMs)) return;
  recurrence.count += 1;
  // Irregular gaps must not end the flapping each time that a long one follows a short one.
  recurrence.gapMs = Math.max(
    Math.abs(atMs - recurrence.lastAtMs),
    Math.round(GAP_DECAY * recurrence.gapMs),
  );
  recurrence.lastAtMs = atMs;
}

function isOverdue({ sinceMs, longestMs, isKnown }: Spell, nowMs: number): boolean {
  const limitMs = isKnown ? Math.max(NEWS_MS.lasting, 2 * longestMs) : NEWS_MS.new;
  return sinceMs !== null && hasPassed(limitMs, sinceMs, nowMs);
}
