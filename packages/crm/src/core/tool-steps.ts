/** Runs the polling loops that the shell shares with the Pacemaker-compatible tools. */
import { setTimeout } from 'node:timers/promises';
import { ok, timerDelayMs } from '@holdfast/base';
import { firstChild, readCibElement } from '@holdfast/cib';
import type { ToolRequest, ToolSteps } from '@holdfast/pacemaker-tools';
import { fetchCib } from './cib/change.ts';
import { callDaemonFromShell, type CrmShell } from './shell.ts';

export async function runToolStepsFromShell<Value>(
  shell: CrmShell,
  steps: ToolSteps<Value>,
): Promise<Value> {
  let step = steps.next();
  while (step.done !== true) step = steps.next(await answerRequest(shell, step.value));
  return step.value;
}

/** Serves one request. These loops only sleep and query the cluster status and the CIB. */
async function answerRequest(shell: CrmShell, request: ToolRequest): Promise<unknown> {
  if (request.name === 'time.wait') {
    await setTimeout(timerDelayMs(request.params.ms));
    return { nowMs: shell.io.now() };
  }
  if (request.name === 'cluster.status')
    return callDaemonFromShell(shell, request.name, request.params);
  const read = await fetchCib(shell);
  if (!read.ok) return read;
  const { cib, root } = readCibElement(read.value.cib);
  return ok({ cib, root, configuration: firstChild(root, 'configuration') });
}
