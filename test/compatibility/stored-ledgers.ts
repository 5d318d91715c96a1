/** Reads the ledgers of a recorded state directory at the time of the recording, because a daemon would expire them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { importFrom } from './interfaces.ts';

type TimerRecords = {
  write(timer: string, record: object): void;
  merge(report: unknown): void;
  report(): unknown;
};

const RUN_AT_MS = Date.UTC(2027, 0);

async function newTimerRecords(checkout: string): Promise<TimerRecords> {
  const module = (await importFrom(checkout, 'daemon/dist/timers/records.js')) as {
    readonly TimerRecords: new (now: () => number) => TimerRecords;
  };
  return new module.TimerRecords(() => RUN_AT_MS);
}

/** The pair has no systemd, so the release's own code writes the last run of a timer without a daemon. */
export async function writeTimerLedger(release: string, directory: string): Promise<void> {
  const records = await newTimerRecords(release);
  records.write('report.timer', { stampMs: RUN_AT_MS, outcome: 'failed' });
  writeFileSync(join(directory, 'timers.json'), JSON.stringify(records.report()));
}

async function readTimers(checkout: string, stored: unknown): Promise<unknown> {
  const records = await newTimerRecords(checkout);
  records.merge(stored);
  return records.report();
}

async function readOutages(checkout: string, stored: unknown): Promise<unknown> {
  const { OutageLedger } = (await importFrom(checkout, 'daemon/dist/outages/ledger.js')) as {
    readonly OutageLedger: new (
      stored: unknown,
      clocks: object,
    ) => { readonly histories: ReadonlyMap<string, unknown> };
  };
  const { seenAtMs } = stored as { readonly seenAtMs: number };
  const ledger = new OutageLedger(stored, { wallMs: seenAtMs + 1000, monotonicMs: 0 });
  return Object.fromEntries(ledger.histories);
}

/** Returns the contents by file name. Releases before 0.6.0 have neither file. */
export async function readLedgers(
  checkout: string,
  directory: string,
): Promise<ReadonlyMap<string, unknown>> {
  const ledgers = new Map<string, unknown>();
  for (const [name, read] of Object.entries({
    'timers.json': readTimers,
    'outages.json': readOutages,
  })) {
    const path = join(directory, name);
    if (existsSync(path))
      ledgers.set(name, await read(checkout, JSON.parse(readFileSync(path, 'utf8'))));
  }
  return ledgers;
}
