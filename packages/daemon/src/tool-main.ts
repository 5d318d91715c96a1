/**
 * Runs a Pacemaker-compatible command in the caller's process: `tool-main PROGRAM REASON ARGUMENT…`. The client in
 * `libexec` starts it if no daemon responds, or if the daemon hands the call back.
 */
import { hostname, userInfo } from 'node:os';
import { wallClockNow, timerDelayMs } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import {
  CRM_EXIT,
  planToolCall,
  runTool,
  type ToolCall,
  type ToolResult,
  toolTimeoutResult,
} from '@holdfast/pacemaker-tools';
import { answerLocalRequest } from './tools/local-requests.ts';

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.geteuid?.() ?? 0}`;
  }
}

const [program = '', unreachable = '', ...words] = process.argv.slice(2);
const call: ToolCall = {
  ...{ program, words, unreachable, environment: process.env, user: userName() },
  ...{ node: { name: hostname(), id: 0 }, host: hostname() },
  ...{ nowMs: wallClockNow(), version: installedVersion() },
};

function print({ code, stdout, stderr }: ToolResult): void {
  process.stdout.write(stdout);
  process.stderr.write(stderr);
  process.exitCode = code;
}

// A reader such as `grep -q` may close the pipe early.
process.stdout.on('error', () => undefined);

const { limitMs } = planToolCall(call);
if (limitMs !== undefined)
  setTimeout(() => {
    print(toolTimeoutResult(call));
    process.exit();
  }, timerDelayMs(limitMs)).unref();

const steps = runTool(call);
let step = steps.next();
while (step.done !== true) step = steps.next(await answerLocalRequest(step.value, unreachable));
// Only the client of a running daemon can repeat a call.
const { repeat } = step.value;
print(
  repeat
    ? { code: CRM_EXIT.disconnected, stdout: '', stderr: `${program}: ${unreachable}\n` }
    : step.value,
);
