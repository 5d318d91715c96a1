/**
 * Runs the first step of a daemon, the cleanup of leftover processes, in a separate process because it may have to
 * wait.
 */
import { endLeftoverProcesses } from '@holdfast/runners';

const say = (what: unknown): void => {
  process.stdout.write(`${JSON.stringify(what)}\n`);
};
say(await endLeftoverProcesses({ root: process.argv[2] ?? '', log: say }));
