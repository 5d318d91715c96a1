/** Performs the node's tasks about borrowed addresses, and removes the loans of a daemon that has ended. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  errorMessage,
  LOAN_RECORD_KIND,
  type LoanAction,
  type LoanRecord,
  milliseconds,
  note,
  OCF,
  parseJson,
  resourceId,
} from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import type { LoanAddress, LoanResult, LoanTask, NodeEffect, NodeInput } from '@holdfast/node';
import { agentStateDirectory, type Runners } from '@holdfast/runners';
import type { DaemonLog } from '../process/log.ts';
import { runServiceCheck } from '../services/check-runner.ts';
import { NETWORK_TOOL_OPTIONS } from '../services/network-tools.ts';

type Driver = {
  readonly parts: { readonly runners: Pick<Runners, 'runDirectly'> };
  readonly nodeInput: (input: NodeInput) => void;
};

const TIMEOUT_MS = milliseconds(5000);

export function performLoanTask(
  driver: Driver,
  { id, task }: NodeEffect & { kind: 'loan-task' },
): void {
  void runTask(driver.parts.runners, task)
    .catch((cause: unknown): LoanResult => ({ kind: 'failed', reason: errorMessage(cause) }))
    .then((result) => {
      driver.nodeInput({ kind: 'loan-result', id, result });
    });
}

async function runTask(runners: Driver['parts']['runners'], task: LoanTask): Promise<LoanResult> {
  if (task.kind === 'check') {
    const answer = await runServiceCheck(task.target, task.timeoutMs);
    if (answer.result === 'failed') return { kind: 'failed', reason: answer.reason };
    return { kind: answer.result === 'passed' ? 'done' : 'unknown' };
  }
  const results = await Promise.all(
    task.addresses.map((address) => runners.runDirectly(loanOperation(task.kind, address))),
  );
  if (task.kind === 'query' && results.every(({ rc }) => rc === OCF.notRunning))
    return { kind: 'unanswered' };
  const failure = results.find(({ rc }) => rc !== OCF.ok);
  return failure === undefined ? { kind: 'done' } : { kind: 'failed', reason: failure.reason };
}

function loanOperation(action: LoanAction, { resource, parameters }: LoanAddress): Operation {
  return {
    resource: resourceId(resource),
    agent: { class: 'ocf', provider: 'holdfast', type: 'address' },
    task: 'monitor',
    intervalMs: milliseconds(0),
    timeoutMs: TIMEOUT_MS,
    startDelayMs: milliseconds(0),
    parameters: { ...parameters, CRM_meta_timeout: `${TIMEOUT_MS}`, CRM_meta_loan_action: action },
    userData: '',
  };
}

/** Removes the loans of the previous daemon now, and those of this one when it exits. Call this once no agent runs. */
export function removeLoansAtStartAndExit(root: string, log: Pick<DaemonLog, 'write'>): void {
  removeLoans(root, log);
  process.once('exit', () => {
    removeLoans(root, log, true);
  });
}

/** With `mayBeAdding`, an agent may be about to add an address, so the record of an absent one is left to the next daemon. */
export function removeLoans(
  root: string,
  log: Pick<DaemonLog, 'write'>,
  mayBeAdding = false,
): void {
  const directory = agentStateDirectory(root);
  for (const name of loanFiles(directory)) {
    try {
      const path = join(directory, name);
      const { ip, nic, prefix } = (parseJson(readFileSync(path, 'utf8')) ??
        {}) as Partial<LoanRecord>;
      const args = ['address', 'delete', `${ip ?? ''}/${prefix ?? ''}`, 'dev', nic ?? ''];
      const isRemoved = spawnSync('ip', args, NETWORK_TOOL_OPTIONS).status === 0;
      const text = `the loan of ${ip ?? ''} ends, because the daemon that borrowed it has ended`;
      if (isRemoved) log.write(note('notice', 'loan-ended', text));
      if (isRemoved || !mayBeAdding) rmSync(path);
    } catch (cause) {
      log.write(
        note('error', 'loan-failed', `cannot end the loan in ${name}: ${errorMessage(cause)}`),
      );
    }
  }
}

function loanFiles(directory: string): readonly string[] {
  try {
    return readdirSync(directory).filter(
      (name) => name.startsWith(`${LOAN_RECORD_KIND}-`) && name.endsWith('.json'),
    );
  } catch {
    // No agent has run since the boot.
    return [];
  }
}
