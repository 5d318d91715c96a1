/** Executes a call: finds the tool, parses its options and runs it. */
import type { ToolCall, ToolResult, ToolSteps } from './call.ts';
import { cibFileOf } from './cib-source.ts';
import { TOOLS } from './commands.ts';
import { CRM_EXIT } from './exit-codes.ts';
import { toolHelp } from './help.ts';
import { toolOptionsOf, readOptions, type OptionTable } from './options.ts';
import { COMMON_OPTIONS, toolFailure, toolSuccess, type Tool, versionText } from './tool.ts';

const NO_OPTIONS = toolOptionsOf({ given: [], words: [] });

export function* runTool(call: ToolCall): ToolSteps<ToolResult> {
  const tool = findTool(call.program);
  if (tool === undefined)
    return toolFailure(call, CRM_EXIT.unsupported, 'there is no such command in Holdfast');
  if (tool.isMissing === true) return yield* tool.run(call, NO_OPTIONS);
  const table: OptionTable = { ...tool.options, ...commonOptionsFor(tool) };
  const options = readOptions(call.words, table);
  if (!options.ok) return toolFailure(call, CRM_EXIT.usage, options.fault);
  if (options.value.has('help')) return toolSuccess(toolHelp(call.program, tool));
  if (options.value.has('version')) return toolSuccess(versionText(call));
  return yield* tool.run(call, options.value);
}

/** Returns true if the cost of the call depends on an expression or a file that the caller supplies. */
export function isLongToolCall(call: ToolCall): boolean {
  const tool = findTool(call.program);
  if (tool === undefined) return false;
  if (tool.isLong === true || cibFileOf(call) !== undefined) return true;
  if (tool.isLong === undefined) return false;
  const table: OptionTable = { ...tool.options, ...commonOptionsFor(tool) };
  const options = readOptions(call.words, table);
  return options.ok && tool.isLong.some((name) => options.value.has(name));
}

export function isTool(program: string): boolean {
  return findTool(program) !== undefined;
}

function findTool(program: string): Tool | undefined {
  return Object.hasOwn(TOOLS, program) ? TOOLS[program as keyof typeof TOOLS] : undefined;
}

function commonOptionsFor({ options }: Tool): Partial<typeof COMMON_OPTIONS> {
  const own = Object.entries(COMMON_OPTIONS).filter(([name]) => !Object.hasOwn(options, name));
  return Object.fromEntries(own);
}
