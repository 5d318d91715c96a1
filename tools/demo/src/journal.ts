/** The service's journal: one file to which every instance on every node appends timestamped events. */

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
