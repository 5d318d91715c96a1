/** The interface that each file in `commands/` implements, and the options common to all tools. */
import type { ToolCall, ToolResult, ToolSteps } from './call.ts';
import { CRM_EXIT } from './exit-codes.ts';
import type { ToolOptions, OptionTable } from './options.ts';

type Definition<Table extends OptionTable> = {
  /** A one-line description for --help. */
  readonly summary: string;
  /** The positional arguments, for --help. */
  readonly operands?: string;
  readonly options: Table;
  /** Options end at the first positional argument, so that later arguments may start with a dash. */
  readonly hasOptionsFirst?: true;
  readonly run: (
    call: ToolCall,
    options: ToolOptions<keyof Table & string>,
  ) => ToolSteps<ToolResult>;
  /** Marks calls whose run time depends on the caller's input. */
  readonly isLong?: (options: ToolOptions<keyof Table & string>) => boolean;
  /**
   * Marks calls that run in the caller's process even if a daemon is running, because they need the caller's
   * privileges or environment.
   */
  readonly isLocal?: (options: ToolOptions<keyof Table & string>) => boolean;
  /** Returns the time after which the caller stops waiting, as the user wrote it. */
  readonly timeLimit?: (options: ToolOptions<keyof Table & string>) => string | undefined;
  /** The values of `--output-as`, for a tool whose options include `OUTPUT_OPTIONS`. Default: text and xml. */
  readonly formats?: readonly string[];
};

/** A tool with any option table. */
export type Tool = Definition<OptionTable>;

export function defineTool<const Table extends OptionTable>(definition: Definition<Table>): Tool {
  return definition;
}

/**
 * Options that every tool accepts. A tool's own table takes precedence if it uses one of these spellings differently.
 */
export const COMMON_OPTIONS = {
  help: { spelled: '--help -? -h', help: 'show this text' },
  version: { spelled: '--version -$', help: 'show the version' },
  verbose: { spelled: '-V --verbose', help: "debug output always goes to the daemon's log" },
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
export const PACEMAKER_VERSION = '3.0.2';

export function versionText({ version }: ToolCall): string {
  return `Pacemaker ${PACEMAKER_VERSION}\nHoldfast ${version}, with the commands of Pacemaker\n`;
}

/** The longest time that a tool waits. A timer for more than 24 days would expire at once. */
export const TOOL_WAIT_MS_MAX = 7 * 86_400_000;
