/** Implements `crm explain` for the topics. */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import { suggestShellWord } from '@holdfast/crm-language';
import {
  answerLines,
  type ClusterFacts,
  explainFence,
  explainQuorum,
  explainStop,
  type FullAnswer,
  fullAnswerLines,
} from '@holdfast/crm-status/explain';
import type { RpcFault } from '@holdfast/ipc';
import { everyResourcePart } from '@holdfast/status';
import { readNodeHistories } from '../history/fetch.ts';
import { parseMomentSpan } from '../history/find-decision.ts';
import { readCrmStatus } from '../../core/status.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { explainCommit } from './commit.ts';
import { readClusterFacts } from './facts.ts';
import { explainFailover, FAILOVER_DAYS, isOwnLogEnough } from './failover.ts';
import { reportUnreachedDaemon } from './no-daemon.ts';
import { explainReadiness } from './readiness.ts';
import type { ExplainInput, ExplainTopic } from '../../core/explain-topics.ts';
import { explainDcWait } from './dc-wait.ts';

const DAY_MS = 86_400_000;

type Question = {
  readonly topic: ExplainTopic;
  readonly name: string | undefined;
  readonly untilMs: number | undefined;
};

export async function explainTopic(
  shell: CrmShell,
  topic: ExplainTopic,
  input: ExplainInput,
): Promise<ShellExitCode> {
  const untilMs = checkTopicWords(topic, input, shell.io.now());
  if (!untilMs.ok)
    return reportShellError(shell, `explain ${topic}: ${untilMs.fault}`, SHELL_EXIT_USAGE);
  const status = await readCrmStatus(shell);
  if (!status.ok) return reportUnreachedDaemon(shell, status.fault);
  const facts = await readClusterFacts(shell, status.value);
  const name = input.name === undefined ? ok(undefined) : resolveName(facts, topic, input.name);
  if (!name.ok) return reportShellDaemonFault(shell, name.fault);
  const answer = await answerTopic(shell, facts, {
    topic,
    name: name.value,
    untilMs: untilMs.value,
  });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  if (input.json) {
    const { facts: data, ...parts } = answer.value;
    const whole = { topic, answer: answerLines(answer.value), ...parts, ...data };
    shell.io.out(`${JSON.stringify(whole, undefined, 2)}\n`);
  } else shell.io.out(`${(input.all ? fullAnswerLines : answerLines)(answer.value).join('\n')}\n`);
  return SHELL_EXIT_OK;
}

/**
 * Validates the topic's arguments. Returns the end of the period given by `--at`, or undefined if the option is
 * absent.
 */
function checkTopicWords(
  topic: ExplainTopic,
  { name, at }: ExplainInput,
  nowMs: number,
): Result<number | undefined, string> {
  if (name !== undefined && topic === 'quorum')
    return fail(
      `unexpected argument "${name}"; run the command on a node in the partition that you want explained`,
    );
  if (name !== undefined && topic === 'wait')
    return fail(`unexpected argument "${name}"; for a resource or node, run crm explain ${name}`);
  if (at === undefined) return ok(undefined);
  if (topic !== 'fence' && topic !== 'failover')
    return fail(
      '--at applies only to fence, failover, resources and nodes; use "crm history events" to list past events',
    );
  const span = parseMomentSpan(at, nowMs);
  return span.ok ? ok(span.value.toMs) : span;
}

/**
 * Resolves a node or resource name. Fencing targets are included, because a removed node may still have fencing
 * history.
 */
function resolveName(
  { found, fences }: ClusterFacts,
  topic: ExplainTopic,
  typed: string,
): Result<string, RpcFault> {
  const resources =
    topic === 'stop'
      ? everyResourcePart(found.resources).flatMap(({ id, xmlId }) => [id, xmlId])
      : [];
  if (resources.includes(typed)) return ok(typed);
  const nodes = [
    ...new Set([...found.nodes.map(({ name }) => name), ...fences.map(({ target }) => target)]),
  ];
  const node = nodes.find((name) => sameNodeName(name, typed));
  if (node !== undefined) return ok(node);
  const hint =
    suggestShellWord(typed, [...nodes, ...resources]) || ` The nodes are ${nodes.join(', ')}.`;
  return fail({
    code: 'unknown-node',
    message: `there is no ${topic === 'stop' ? 'resource or ' : ''}node ${typed}.${hint}`,
  });
}

async function answerTopic(
  shell: CrmShell,
  facts: ClusterFacts,
  { topic, name, untilMs }: Question,
): Promise<Result<FullAnswer, RpcFault>> {
  switch (topic) {
    case 'fence':
      return ok(explainFence(facts, name, untilMs));
    case 'quorum':
      return ok(explainQuorum(facts));
    case 'stop':
      return ok(explainStop(facts, name));
    case 'commit': {
      const read = await callDaemonFromShell(shell, 'cib.refusals', {});
      if (read.ok)
        return ok(
          explainCommit(
            facts,
            read.value.refusals.filter(({ node }) => (name ?? node) === node),
          ),
        );
      return read;
    }
    case 'wait':
      return answerWait(shell);
    case 'readiness':
      return answerReadiness(shell, name);
    case 'failover': {
      const toMs = facts.now.getTime();
      const window = { fromMs: (untilMs ?? toMs) - FAILOVER_DAYS * DAY_MS, toMs };
      const own = {
        node: name,
        untilMs: untilMs ?? Infinity,
        ...(await readNodeHistories(shell, window, true)),
      };
      const others = isOwnLogEnough(facts, own)
        ? {}
        : await readNodeHistories(shell, window, false);
      return ok(explainFailover(facts, { ...own, ...others }));
    }
  }
}

async function answerReadiness(
  shell: CrmShell,
  node: string | undefined,
): Promise<Result<FullAnswer, RpcFault>> {
  const read = await callDaemonFromShell(shell, 'cluster.readiness', {});
  return read.ok ? ok(explainReadiness(read.value, node, shell.io.now())) : read;
}

async function answerWait(shell: CrmShell): Promise<Result<FullAnswer, RpcFault>> {
  const read = await callDaemonFromShell(shell, 'cluster.waiting', {});
  return read.ok ? ok(explainDcWait(read.value)) : read;
}
