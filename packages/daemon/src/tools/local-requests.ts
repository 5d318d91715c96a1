/** Serves the requests of a tool that runs without a daemon: files, standard input, `crm` and this host's agents. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import { errorMessage, fail, ok, type Result, wallClockNow, timerDelayMs } from '@holdfast/base';
import { installedCommand } from '@holdfast/base/installation';
import type { ToolRequest, ToolRequests } from '@holdfast/pacemaker-tools';

type LocalAnswers = {
  readonly [Name in keyof ToolRequests]?: (
    params: ToolRequests[Name]['params'],
  ) => ToolRequests[Name]['result'] | Promise<ToolRequests[Name]['result']>;
};

const agents = () => import('./local-agents.ts');

const ANSWERS: LocalAnswers = {
  'file.read': ({ path }) => attempt(() => readFileSync(path)),
  'file.write': ({ path, content, isSecret = false }) =>
    attempt(() => {
      if (isSecret) mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, content, { mode: isSecret ? 0o600 : 0o666 });
      return undefined;
    }),
  'file.remove': ({ path }) =>
    attempt(() => {
      rmSync(path, { force: true });
      return undefined;
    }),
  'input.read': () => buffer(process.stdin),
  'environment.read': ({ name }) => process.env[name],
  'shell.run': ({ words }) => {
    const { error, status, stdout, stderr } = spawnSync(installedCommand('crm'), words, {
      encoding: 'utf8',
    });
    if (error !== undefined) return { code: 1, stdout: '', stderr: `${error.message}\n` };
    return { code: status ?? 1, stdout, stderr };
  },
  'time.wait': ({ ms }) => wait(timerDelayMs(ms)).then(() => ({ nowMs: wallClockNow() })),
  'agent.list': async (params) => (await agents()).listHostAgents(params),
  'agent.metadata': async ({ agent }) => (await agents()).readHostAgentMetadata(agent),
  'agent.validate': async (params) => (await agents()).validateWithHostAgent(params),
};

/** Every request that needs the cluster fails with `unreachable` as its message. */
export function answerLocalRequest({ name, params }: ToolRequest, unreachable: string): unknown {
  const answer = ANSWERS[name];
  return answer === undefined
    ? fail({ code: 'unreachable', message: unreachable })
    : answer(params as never);
}

function attempt<Value>(operation: () => Value): Result<Value, string> {
  try {
    return ok(operation());
  } catch (cause) {
    return fail(errorMessage(cause));
  }
}
