/** The worker thread for long-running tools. It receives calls, and sends back requests and results. */
import { parentPort } from 'node:worker_threads';
import { assert, errorStack, ok } from '@holdfast/base';
import { CRM_EXIT, runTool, type ToolSteps, type ToolResult } from '@holdfast/pacemaker-tools';
import { type CibReading, toolCibFor } from './api/configuration/cib-document.ts';
import { runRequestCheck } from './api/request-checks.ts';
import type { ToolThreadInput, ToolThreadOutput } from './tools/worker.ts';

const port = parentPort;
assert(port !== null, 'this file runs in a worker');

const running = new Map<number, ToolSteps<ToolResult>>();

function say(output: ToolThreadOutput): void {
  port?.postMessage(output);
}

function continueToolRun(
  id: number,
  advance: () => ReturnType<ToolSteps<ToolResult>['next']>,
): void {
  try {
    const step = advance();
    if (step.done === true) running.delete(id);
    say(
      step.done === true
        ? { kind: 'ended', id, result: step.value }
        : { kind: 'asks', id, request: step.value },
    );
  } catch (cause) {
    running.delete(id);
    const words = errorStack(cause);
    say({ kind: 'broken', id, words });
  }
}

/** The most recently received CIB. The document is not sent again if it has not changed. */
let known: CibReading | undefined;

function readingOf({ cib, root }: Partial<CibReading> & Pick<CibReading, 'cib'>): CibReading {
  const document = root ?? known?.root;
  assert(document !== undefined, 'the first reading includes the document');
  known = { cib, root: document };
  return known;
}

port.on('message', (input: ToolThreadInput) => {
  if (input.kind === 'check') {
    const { id, name, args } = input;
    try {
      say({ kind: 'checked', id, value: runRequestCheck(name, args) });
    } catch (cause) {
      say({ kind: 'broken', id, words: errorStack(cause) });
    }
    return;
  }
  if (input.kind === 'call') {
    const steps = runTool(input.call);
    running.set(input.id, steps);
    continueToolRun(input.id, () => steps.next());
    return;
  }
  // The sender assumes that this thread now has the document, even if the call has already ended.
  if (input.kind === 'cib') readingOf(input.reading);
  const steps = running.get(input.id);
  if (steps === undefined) {
    // The call began in a thread that has since been terminated.
    const stderr = 'aborted: another command exceeded its time limit; retry this command\n';
    const result = { code: CRM_EXIT.timeout, stdout: '', stderr };
    if (input.kind !== 'gone') say({ kind: 'ended', id: input.id, result });
    return;
  }
  switch (input.kind) {
    case 'gone':
      running.delete(input.id);
      return;
    case 'answer':
      continueToolRun(input.id, () => steps.next(input.answer));
      return;
    case 'abandon':
      continueToolRun(input.id, () => steps.return({ code: 0, stdout: '', stderr: '' }));
      return;
    case 'cib': {
      continueToolRun(input.id, () =>
        steps.next(ok(toolCibFor(input.access, readingOf(input.reading)))),
      );
      return;
    }
  }
});
