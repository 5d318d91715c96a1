/**
 * The log of a real member, with one line for every payload sent or delivered and for every membership. Lines are
 * written immediately, so a killed process has logged every event that it acted on.
 */
import { openSync, readFileSync, writeSync } from 'node:fs';

/** Identifies one incarnation of a node. */
export type LifeName = { readonly node: number; readonly life: number };

export type Said = LifeName & {
  /** Sequence number, incremented for each payload of an incarnation. */
  readonly number: number;
  readonly isSafe: boolean;
};

export type Entry = { readonly atMs: number } & (
  | { readonly kind: 'said'; readonly what: Said }
  | { readonly kind: 'heard'; readonly what: Said }
  | {
      readonly kind: 'transitional' | 'regular';
      readonly ring: string;
      readonly members: readonly number[];
    }
);

/** Returns the payload text, such as `1/3/27/s`, padded with dots to the requested size. */
export function saidText({ node, life, number, isSafe }: Said, bytes: number): string {
  return `${node}/${life}/${number}/${isSafe ? 's' : 'a'}/`.padEnd(bytes, '.');
}

export function readSaid(text: string): Said | undefined {
  const [, node, life, number, kind] = /^(\d+)\/(\d+)\/(\d+)\/([sa])\/\.*$/.exec(text) ?? [];
  if (kind === undefined) return undefined;
  return { node: Number(node), life: Number(life), number: Number(number), isSafe: kind === 's' };
}

export type LogWriter = (entry: Entry) => void;

/** Returns a writer that logs synchronously, so that the log contains exactly the events that have happened. */
export function openMemberLog(path: string): LogWriter {
  const file = openSync(path, 'a');
  return (entry) => {
    const { kind, atMs } = entry;
    const words =
      kind === 'said' || kind === 'heard'
        ? saidText(entry.what, 0)
        : `${entry.ring} ${entry.members.join()}`;
    writeSync(file, `${atMs.toFixed(1)} ${kind} ${words}\n`);
  };
}

export function readMemberLog(path: string): readonly Entry[] {
  // Ignore a last line that was truncated when the process was killed.
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => {
    const [at = '', kind = '', word = '', members = ''] = line.split(' ');
    const atMs = Number(at);
    if (kind === 'transitional' || kind === 'regular')
      return { atMs, kind, ring: word, members: members.split(',').map(Number) };
    const what = readSaid(word);
    if (what === undefined || (kind !== 'said' && kind !== 'heard'))
      throw new Error(`${path}: no line of a member: ${line}`);
    return { atMs, kind, what };
  });
}
