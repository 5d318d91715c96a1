/**
 * Runs a program that writes numbered lines to the replicated disk, each followed by fsync, until it is stopped or
 * its machine goes down.
 */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT, type MachineName } from '@holdfast/harness/machines.js';
import { MOUNT_POINT } from './drbd-setup.ts';
import type { VirtualLab } from './lab.ts';

export type SyncedLines = {
  /** Returns the number of lines that have been acknowledged. */
  readonly count: () => number;
  /** Ends the writer, which would otherwise keep the file system busy. */
  readonly stop: () => Promise<void>;
  /** Rejects if a line that was acknowledged before the machine went down is missing on `name`. */
  readonly isAllOn: (name: MachineName) => Promise<void>;
};

/** Enough lines to confirm that the writer is making progress. */
const FIRST_LINES = 5;

/**
 * Starts the writer in the background and returns once the first lines are acknowledged. Acknowledgments go to the
 * serial console, where a power loss cannot erase them.
 */
export async function writeSynced(lab: VirtualLab, on: MachineName): Promise<SyncedLines> {
  const mark = `synced-${process.pid}-${Math.round(performance.now())}`;
  const file = `${MOUNT_POINT}/${mark}`;
  const loop = `n=0; while [ ! -e /run/${mark} ] && n=$((n + 1)) && echo $n >>${file} && sync ${file} && echo ${mark} $n >/dev/ttyS0; do :; done`;
  await lab.must(on, `setsid sh -c '${loop}' </dev/null >/dev/null 2>&1 &`);
  const acknowledged = (): number =>
    Math.max(
      0,
      ...[...lab.console(on).matchAll(new RegExp(`${mark} (\\d+)\\s`, 'g'))].map(([, n]) =>
        Number(n),
      ),
    );
  await eventuallyValue(
    `${on} writes to the replicated disk`,
    () => acknowledged(),
    (seen) => seen >= FIRST_LINES,
    MACHINE_WAIT,
  );
  return {
    count: acknowledged,
    stop: async () => {
      await lab.must(on, `touch /run/${mark}`);
    },
    isAllOn: async (name) => {
      const count = acknowledged();
      const there = (await lab.must(name, `cat ${file}`)).split('\n');
      const lost = Array.from({ length: count }, (_, at) => String(at + 1)).filter(
        (line, at) => there[at] !== line,
      );
      if (lost.length > 0)
        throw new Error(`${lost.length} of ${count} synced lines are not on ${name}: ${lost[0]} …`);
    },
  };
}
