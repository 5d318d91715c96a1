/**
 * Compares the logs of real members. All must deliver in the same order and without duplicates, no member may miss a
 * safe message, and every member must deliver its own messages (T9.14–T9.22 of docs/internals/spec/totem-quorum.md).
 */
import type { Entry, LifeName, Said } from './log.ts';

export type LifeLog = LifeName & {
  /** The process was killed, so no deliveries are required after its last log line. */
  readonly isEnded: boolean;
  readonly entries: readonly Entry[];
};

/** The messages delivered to one incarnation between two regular memberships. */
type Stay = {
  readonly who: string;
  readonly life: LifeLog;
  readonly ring: string;
  readonly members: readonly number[];
  /**
   * Messages delivered in the regular membership. `transitional` has those delivered after the transitional
   * membership.
   */
  readonly regular: string[];
  readonly transitional: string[];
  /** The members with which it moved to the `next` ring, or undefined if it did not move on. */
  together: readonly number[] | undefined;
  next: string | undefined;
};

/** Maximum number of violations reported for one log. Any further ones are consequences of these. */
const FAULTS_MAX = 10;

function keyOf({ node, life, number, isSafe }: Said): string {
  return `${node}/${life}/${number}${isSafe ? 's' : ''}`;
}

/** Returns one sentence for each violated guarantee, or an empty array if there is none. */
export function checkLogs(lives: readonly LifeLog[]): readonly string[] {
  const faults: string[] = [];
  const stays = lives.flatMap((life) => {
    const seen = staysOf(life, faults);
    checkOwn(life, faults);
    return seen;
  });
  const rings = new Map<string, Stay[]>();
  for (const stay of stays) rings.set(stay.ring, [...(rings.get(stay.ring) ?? []), stay]);
  for (const [ring, here] of rings) {
    checkOrder(ring, here, faults);
    checkTogether(ring, here, faults);
    checkSafe(ring, here, lives, faults);
  }
  return faults;
}

function staysOf(life: LifeLog, faults: string[]): readonly Stay[] {
  const stays: Stay[] = [];
  const who = `${life.node}#${life.life}`;
  const heard = new Set<string>();
  for (const entry of life.entries) {
    const stay = stays.at(-1);
    switch (entry.kind) {
      case 'said':
        break;
      case 'heard': {
        const key = keyOf(entry.what);
        if (heard.has(key)) faults.push(`${who} was handed ${key} twice`);
        heard.add(key);
        if (stay === undefined) faults.push(`${who} was handed ${key} before its first ring`);
        else (stay.together === undefined ? stay.regular : stay.transitional).push(key);
        break;
      }
      case 'transitional':
        if (stay !== undefined) stay.together = entry.members;
        break;
      case 'regular': {
        if (stay !== undefined) stay.next = entry.ring;
        const { ring, members } = entry;
        const fresh = { regular: [], transitional: [], together: undefined, next: undefined };
        stays.push({ who, life, ring, members, ...fresh });
        break;
      }
    }
  }
  return stays;
}

/** Checks that a surviving member delivers all its own messages in the order in which it sent them. */
function checkOwn({ node, life, isEnded, entries }: LifeLog, faults: string[]): void {
  const isOwn = ({ what }: { readonly what: Said }): boolean =>
    what.node === node && what.life === life;
  const said = entries.filter((entry) => entry.kind === 'said').map(({ what }) => what.number);
  const back = entries
    .filter((entry) => entry.kind === 'heard')
    .filter(isOwn)
    .map(({ what }) => what.number);
  const isInOrder = back.every((number, at) => number === said[at]);
  const isWhole = isEnded || back.length === said.length;
  if (isInOrder && isWhole) return;
  faults.push(`${node}#${life} said ${said.length} and was handed ${back.length} of its own`);
}

/** Checks that the deliveries of each member in a ring are a prefix of one common order. */
function checkOrder(ring: string, stays: readonly Stay[], faults: string[]): void {
  const longest = stays.reduce((a, b) => (b.regular.length > a.regular.length ? b : a));
  for (const { who, regular } of stays) {
    const at = regular.findIndex((key, index) => key !== longest.regular[index]);
    if (at >= 0)
      faults.push(
        `ring ${ring}: number ${at} is ${regular[at] ?? ''} for ${who}, ${longest.regular[at] ?? ''} for ${longest.who}`,
      );
  }
}

/** Checks that members that move to the next ring together have delivered the same messages. */
function checkTogether(ring: string, stays: readonly Stay[], faults: string[]): void {
  const exits = new Map<string, Stay>();
  for (const stay of stays) {
    // Members that stay in the ring until the end must have delivered all its messages.
    const key = stay.next === undefined ? 'stays' : `${stay.next} with ${stay.together?.join()}`;
    if (stay.next === undefined && stay.life.isEnded) continue;
    const other = exits.get(key);
    if (other === undefined) {
      exits.set(key, stay);
      continue;
    }
    const [mine, theirs] = [stay, other].map((each) => [...each.regular, ...each.transitional]);
    if (mine?.join() !== theirs?.join())
      faults.push(
        `${stay.who} and ${other.who} leave ring ${ring} together, with ${mine?.length} and ${theirs?.length} messages`,
      );
  }
}

/** Checks that a message delivered as safe on one member is delivered on every surviving member. */
function checkSafe(
  ring: string,
  stays: readonly Stay[],
  lives: readonly LifeLog[],
  faults: string[],
): void {
  const safe = new Set(stays.flatMap(({ regular }) => regular.filter((key) => key.endsWith('s'))));
  const members = stays[0]?.members ?? [];
  for (const node of members) {
    const stay = stays.find(({ life }) => life.node === node);
    if (stay === undefined) {
      const isAlive = lives.some((life) => life.node === node && !life.isEnded);
      const hasDied = lives.some((life) => life.node === node && life.isEnded);
      if (safe.size > 0 && isAlive && !hasDied)
        faults.push(`node ${node} never saw ring ${ring}, where ${safe.size} were safe`);
      continue;
    }
    if (stay.next === undefined && stay.life.isEnded) continue;
    const handed = new Set([...stay.regular, ...stay.transitional]);
    const missing = [...safe].filter((key) => !handed.has(key));
    if (missing.length > 0 && faults.length < FAULTS_MAX)
      faults.push(
        `${stay.who} lacks ${missing.length} of ring ${ring} that were safe for others: ${missing.slice(0, 3).join(', ')}`,
      );
  }
}
