/** Executes a call: finds the tool, parses its options and runs it. */
import { parseDuration, type Result } from '@holdfast/base';
import type { ToolCall, ToolResult, ToolSteps } from './call.ts';
import { cibFileOf } from './cib/source.ts';
import { TOOLS } from './commands.ts';
import { CRM_EXIT } from './exit-codes.ts';
import { toolHelp } from './help.ts';
import { readOptions, type OptionTable, type ToolOptions } from './options.ts';
import { deliverToolOutput, outputFormatFault } from './output.ts';
import {
  COMMON_OPTIONS,
  toolFailure,
  toolSuccess,
  type Tool,
  TOOL_WAIT_MS_MAX,
  versionText,
} from './tool.ts';

export function* runTool(call: ToolCall): ToolSteps<ToolResult> {
  const tool = findTool(call.program);
  if (tool === undefined)
    return toolFailure(call, CRM_EXIT.unsupported, 'there is no such command in Holdfast');
  const read = optionsOf(call, tool);
  if (!read.ok) return toolFailure(call, CRM_EXIT.usage, read.fault);
  const options = read.value;
  if (options.has('help')) return toolSuccess(toolHelp(call.program, tool));
  if (options.has('version')) return toolSuccess(versionText(call));
  const fault = outputFormatFault(tool, options);
  if (fault !== undefined) return toolFailure(call, CRM_EXIT.usage, fault);
  let warnings = qualifierWarnings(call, tool, options);
  const warn = (text: string): void => {
    const line = `${call.program}: warning: ${text}\n`;
    // A change is computed again after a conflict.
    if (!warnings.includes(line)) warnings += line;
  };
  const result = refusalOf(call, tool, options) ?? (yield* tool.run({ ...call, warn }, options));
  const delivered = yield* deliverToolOutput(call, options, result);
  return { ...delivered, stderr: warnings + delivered.stderr };
}

function longSpelling(spelled: string): string {
  return /--\S+/.exec(spelled)?.[0] ?? spelled;
}

function qualifierWarnings({ program }: ToolCall, tool: Tool, { has }: ToolOptions): string {
  return Object.entries(tool.options)
    .map(([name, { spelled, qualifies }]) =>
      qualifies !== undefined && has(name)
        ? `${program}: warning: ${longSpelling(spelled)} applies only to ${qualifies}\n`
        : '',
    )
    .join('');
}

function refusalOf(call: ToolCall, tool: Tool, options: ToolOptions): ToolResult | undefined {
  for (const { name } of options.given) {
    const { spelled = '', refusal } = tool.options[name] ?? {};
    if (refusal === undefined) continue;
    const spelling = longSpelling(spelled);
    return toolFailure(call, CRM_EXIT.unsupported, `${spelling} is not supported: ${refusal}`);
  }
  const limit = tool.timeLimit?.(options);
  if (limit === undefined || parseDuration(limit).ok) return undefined;
  return toolFailure(
    call,
    CRM_EXIT.usage,
    `--timeout must be a duration such as 20s, not ${limit}`,
  );
}

/** The place and the time in which a call runs. */
export type ToolCallPlan = {
  /** Whether the cost of the call depends on an expression or a file that the caller supplies. */
  readonly isLong: boolean;
  /** Whether the call must run in the caller's process. */
  readonly isLocal: boolean;
  /** The time after which the caller receives `toolTimeoutResult`, or undefined if there is no limit. */
  readonly limitMs: number | undefined;
};

const SHORT_CALL: ToolCallPlan = { isLong: false, isLocal: false, limitMs: undefined };

export function planToolCall(call: ToolCall): ToolCallPlan {
  const tool = findTool(call.program);
  if (tool === undefined) return SHORT_CALL;
  const read = optionsOf(call, tool);
  if (!read.ok) return SHORT_CALL;
  const options = read.value;
  const limit = parseDuration(tool.timeLimit?.(options) ?? '0');
  return {
    isLong: cibFileOf(call) !== undefined || tool.isLong?.(options) === true,
    isLocal: tool.isLocal?.(options) === true,
    limitMs: limit.ok && limit.value > 0 ? Math.min(limit.value, TOOL_WAIT_MS_MAX) : undefined,
  };
}

export function toolTimeoutResult(call: ToolCall): ToolResult {
  const sentence = 'no result within --timeout; the operation may still complete';
  return toolFailure(call, CRM_EXIT.timeout, sentence);
}

export function isTool(program: string): boolean {
  return findTool(program) !== undefined;
}

function findTool(program: string): Tool | undefined {
  return Object.hasOwn(TOOLS, program) ? TOOLS[program as keyof typeof TOOLS] : undefined;
}

/** Agents call a tool several times a second, and its table costs more to build than its arguments to parse. */
const optionTables = new WeakMap<Tool, OptionTable>();

function optionsOf({ words }: ToolCall, tool: Tool): Result<ToolOptions, string> {
  const table = optionTables.get(tool) ?? optionTableOf(tool);
  optionTables.set(tool, table);
  return readOptions(words, table, tool.hasOptionsFirst);
}

function optionTableOf({ options }: Tool): OptionTable {
  const common = Object.entries(COMMON_OPTIONS).filter(([name]) => !Object.hasOwn(options, name));
  return { ...options, ...Object.fromEntries(common) };
}
