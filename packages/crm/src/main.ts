#!/usr/bin/env node
/** The entry point of `crm`. */
import { constants } from 'node:os';
import { allowSlowConnections } from '@holdfast/base/connections';
import { isHangupDeferred } from './core/process-io.ts';
import { runCrm } from './run-crm.ts';

/**
 * False once the reader has closed the pipe, as in `crm status live | head`. Node.js ignores SIGPIPE, so its effect
 * is emulated here.
 */
let hasReader = true;
process.stdout.on('error', (cause: NodeJS.ErrnoException) => {
  if (!hasReader || isHangup(cause)) return;
  if (cause.code !== 'EPIPE') throw cause;
  hasReader = false;
  // Run any cleanup handlers, as after Ctrl-C. For example, the service started by "crm ra test" must not be left
  // running.
  if (!process.emit('SIGINT')) process.exit(128 + constants.signals.SIGPIPE);
});

process.stderr.on('error', (cause: NodeJS.ErrnoException) => {
  if (!isHangup(cause)) throw cause;
});

/** A change to the hosts continues without its terminal or its reader. */
function isHangup({ code }: NodeJS.ErrnoException): boolean {
  return (code === 'EIO' || code === 'EPIPE') && isHangupDeferred();
}

allowSlowConnections();
void runCrm(process.argv.slice(2), {
  stdin: process.stdin,
  stdout: process.stdout,
  stderr: process.stderr,
  env: process.env,
  exitAfter: (delayMs) => setTimeout(() => process.exit(), delayMs).unref(),
}).then((code) => {
  process.exitCode = code;
});
