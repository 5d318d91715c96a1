/** The daemon's exit codes (docs/internals/spec/interfaces.md, 4a) and startup error reporting. */
import { isStderrJournal, journalLines } from '../process/journal.ts';

export const HOLDFASTD_EXIT = {
  ok: 0,
  usage: 64,
  noInput: 66,
  noHost: 68,
  unavailable: 69,
  bug: 70,
  io: 74,
  /** The daemon has stayed out of the cluster, and the service manager must start it again. */
  again: 75,
  permission: 77,
  config: 78,
  /** A destructive operation was not confirmed. */
  refused: 107,
  exists: 108,
  /** The cluster considers this node confirmed off, so the daemon must stay down. */
  fenced: 100,
  /** Like `fenced`, and the machine must also be reset. */
  panic: 101,
} as const;

export type StartFault = {
  readonly code: number;
  readonly sentences: readonly string[];
  /** Whether the error may clear by itself as the host boots. If so, startup waits and retries. */
  readonly isPassing?: boolean;
};

export function refuseToStart({ code, sentences }: StartFault): void {
  for (const sentence of sentences)
    process.stderr.write(
      isStderrJournal() ? journalLines('error', sentence) : `holdfastd: ${sentence}\n`,
    );
  process.exitCode = code;
}
