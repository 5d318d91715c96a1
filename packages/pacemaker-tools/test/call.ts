/** Runs a tool as the daemon does, with responses from a table, and records its requests. */
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import {
  runTool,
  type ToolCall,
  type ToolRequest,
  type ToolRequestName,
  type ToolRequests,
  type ToolResult,
} from '#src/index.js';

export type Answers = {
  readonly [Name in ToolRequestName]?: (
    params: ToolRequests[Name]['params'],
  ) => ToolRequests[Name]['result'];
};

export type Ended = ToolResult & { readonly asked: readonly ToolRequest[] };

export function toolCallOf(
  line: string | readonly string[],
  environment: ToolCall['environment'] = {},
): ToolCall {
  const [program = '', ...words] = typeof line === 'string' ? line.split(' ') : line;
  return {
    program,
    words,
    environment,
    user: 'root',
    node: { name: 'node1', id: 1 },
    host: 'host1',
    nowMs: Date.UTC(2026, 10, 23, 22, 17, 30),
    version: '0.1.0',
  };
}

/** Runs a tool. A string `line` is split at spaces; pass an array if an argument contains one. */
export function callTool(
  line: string | readonly string[],
  answers: Answers = {},
  environment: ToolCall['environment'] = {},
): Ended {
  const asked: ToolRequest[] = [];
  const steps = runTool(toolCallOf(line, environment));
  let step = steps.next();
  const withinLimit = loopLimit('the tool exits', 100_000);
  while (step.done !== true) {
    withinLimit();
    asked.push(step.value);
    const answer = answers[step.value.name] as ((params: unknown) => unknown) | undefined;
    if (answer === undefined) throw new Error(`the test has no answer to ${step.value.name}`);
    step = steps.next(answer(step.value.params));
  }
  return { ...step.value, asked };
}
