/** The interface that each file in `commands/` implements, and the options common to all tools. */
import type { ToolCall, ToolResult, ToolSteps } from './call.ts';
import { CRM_EXIT } from './exit-codes.ts';
import type { ToolOptions, OptionTable } from './options.ts';

type Definition<Table extends OptionTable> = {
  /** A one-line description for --help. */
  readonly summary: string;
  readonly options: Table;
  readonly run: (
    call: ToolCall,
    options: ToolOptions<keyof Table & string>,
  ) => ToolSteps<ToolResult>;
  /**
   * Marks calls whose run time depends on the caller's input: all calls if true, otherwise those with one of these
   * options.
   */
  readonly isLong?: true | readonly string[];
  /**
   * Whether the tool is unimplemented. An unimplemented tool rejects every call, so that a lack of output is not
   * mistaken for success.
   */
  readonly isMissing?: boolean;
};

/** A tool with any option table. */
export type Tool = Definition<OptionTable>;

export function defineTool<const Table extends OptionTable>(definition: Definition<Table>): Tool {
  return definition;
}

/** Defines a placeholder for a tool that is not implemented yet. */
export function missingTool(summary: string): Tool {
  return { summary, options: {}, run: refuse, isMissing: true };
}

function* refuse(call: ToolCall): ToolSteps<ToolResult> {
  return toolFailure(call, CRM_EXIT.unsupported, 'not supported by Holdfast yet');
}

/**
 * Options that every tool accepts. A tool's own table takes precedence if it uses one of these spellings differently.
 */
export const COMMON_OPTIONS = {
  help: { spelled: '--help -? -h --help-all', help: 'show this text' },
  version: { spelled: '--version -$', help: 'show the version' },
  verbose: { spelled: '-V --verbose', help: "ignored; see the daemon's log for details" },
} as const satisfies OptionTable;

/** Returns a successful result. `stdout` must include its newlines. */
export function toolSuccess(stdout: string): ToolResult {
  return { code: CRM_EXIT.ok, stdout, stderr: '' };
}

/** Returns a failure with a one-line message, prefixed with the command name as in the original tools. */
export function toolFailure({ program }: ToolCall, code: number, sentence: string): ToolResult {
  return { code, stdout: '', stderr: `${program}: ${sentence}\n` };
}

/** The Pacemaker version that these commands emulate. Agents compare against it (C5.8.9). */
const PACEMAKER_VERSION = '3.0.2';

export function versionText({ version }: ToolCall): string {
  return `Pacemaker ${PACEMAKER_VERSION}\nHoldfast ${version}, with the commands of Pacemaker\n`;
}
