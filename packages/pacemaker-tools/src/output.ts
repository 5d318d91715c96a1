/** `--output-as` and `--output-to`, which work alike in every tool that has them. */
import { ask, type ToolCall, type ToolResult, type ToolSteps } from './call.ts';
import { CRM_EXIT } from './exit-codes.ts';
import type { OptionTable, ToolOptions } from './options.ts';
import { xmlResult } from './pacemaker-result.ts';
import { type Tool, toolFailure } from './tool.ts';

export const OUTPUT_OPTIONS = {
  output: { spelled: '--output-as', value: 'FORMAT', help: 'text, xml or none' },
  outputTo: {
    spelled: '--output-to',
    value: 'FILE',
    help: 'write to this file; - is standard output',
  },
  fancy: { spelled: '--text-fancy', refusal: 'this command has only one text format' },
} as const satisfies OptionTable;

export function outputFormatFault(
  { formats = ['text', 'xml'] }: Tool,
  options: ToolOptions,
): string | undefined {
  const format = options.text('output');
  if (format === undefined || format === 'none' || formats.includes(format)) return undefined;
  return `--output-as must be ${formats.join(', ')} or none, not ${format}`;
}

/** Converts the result to the requested format, and writes it to the requested file. */
export function* deliverToolOutput(
  call: ToolCall,
  options: ToolOptions,
  given: ToolResult,
): ToolSteps<ToolResult> {
  const result = inFormat(call, options.text('output'), given);
  return yield* writeToolOutput(call, options.text('outputTo'), result);
}

export function* writeToolOutput(
  call: ToolCall,
  path: string | undefined,
  result: ToolResult,
): ToolSteps<ToolResult> {
  if (path === undefined || path === '-' || result.code === CRM_EXIT.usage) return result;
  const written = yield* ask('file.write', { path, content: result.stdout });
  if (written.ok) return { ...result, stdout: '' };
  return toolFailure(call, CRM_EXIT.ioError, `could not write ${path}: ${written.fault}`);
}

/**
 * A tool produces the XML for its data. Every other result is a failure or the message about a change, and in XML
 * consists of the status alone.
 */
function inFormat(call: ToolCall, format: string | undefined, result: ToolResult): ToolResult {
  if (format === 'none') return { ...result, stdout: '' };
  if (format !== 'xml' || result.isFormatted === true) return result;
  const errors = result.stderr.split('\n').filter((line) => line !== '');
  return xmlResult(call, [], { code: result.code, errors });
}
