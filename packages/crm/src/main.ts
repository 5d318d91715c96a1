#!/usr/bin/env node
/** The entry point of `crm`. */
import { constants } from 'node:os';
import { runCrm } from './run-crm.ts';

/** What `head` leaves unread, as in `crm status live | head`: ended as by SIGPIPE, which Node ignores. */
let hasReader = true;
process.stdout.on('error', (cause: NodeJS.ErrnoException) => {
  if (!hasReader) return;
  if (cause.code !== 'EPIPE') throw cause;
  hasReader = false;
  // Who has something to tidy up does so, as after Ctrl-C: the service of "crm ra test" must not live on.
  if (!process.emit('SIGINT')) process.exit(128 + constants.signals.SIGPIPE);
});

void runCrm(process.argv.slice(2), {
  stdin: process.stdin,
  stdout: process.stdout,
  stderr: process.stderr,
  env: process.env,
  exitAfter: (delayMs) => setTimeout(() => process.exit(), delayMs).unref(),
}).then((code) => {
  process.exitCode = code;
});
