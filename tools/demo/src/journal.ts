/** The service's journal: one file to which every instance on every node appends timestamped events. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

export type DemoServiceJournalEntry = {
  /** `beat` means still alive. `refused` means that the service's address was already in use. */
  readonly kind: 'start' | 'serving' | 'beat' | 'stop' | 'refused';
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly pid: number;
  readonly node: string;
};

/** Interval between an instance's heartbeat entries, in milliseconds. */
export const BEAT_MS = 25;

const KINDS: readonly string[] = ['start', 'serving', 'beat', 'stop', 'refused'];

/** Parses the complete lines. A last line without a newline is ignored because it is still being written. */
export function parseDemoServiceJournal(text: string): DemoServiceJournalEntry[] {
  const end = text.lastIndexOf('\n');
  if (end === -1) return [];
  return text
    .slice(0, end)
    .split('\n')
    .map((line) => readEntry(line))
    .filter((entry) => entry !== undefined);
}

/** Returns a function that returns all entries of a growing journal, and reads only the new lines on each call. */
export function followJournal(path: string): () => readonly DemoServiceJournalEntry[] {
  const entries: DemoServiceJournalEntry[] = [];
  let offset = 0;
  return () => {
    const file = openSync(path, 'a+');
    const added = Buffer.alloc(fstatSync(file).size - offset);
    readSync(file, added, 0, added.length, offset);
    closeSync(file);
    offset += added.lastIndexOf('\n') + 1;
    for (const entry of parseDemoServiceJournal(added.toString())) entries.push(entry);
    return entries;
  };
}

function readEntry(line: string): DemoServiceJournalEntry | undefined {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    return undefined;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  const { kind, at, pid, node } = value as Record<string, unknown>;
  if (typeof kind !== 'string' || !KINDS.includes(kind)) return undefined;
  if (typeof at !== 'number' || typeof pid !== 'number' || typeof node !== 'string')
    return undefined;
  return { kind: kind as DemoServiceJournalEntry['kind'], at, pid, node };
}
