/** What a file in `commands/` defines, and the options that every tool has. */
import type { ToolCall, ToolResult, ToolSteps } from './call.ts';
import { CRM_EXIT } from './exit-codes.ts';
import type { ToolOptions, ToolOptionTable } from './options.ts';

type Definition<Table extends ToolOptionTable> = {
  /** For --help: one line. */
  readonly summary: string;
  readonly options: Table;
  readonly run: (
    call: ToolCall,
    options: ToolOptions<keyof Table & string>,
  ) => ToolSteps<ToolResult>;
  /** The caller chooses how long it calculates: always, or with one of these options. */
  readonly isLong?: true | readonly string[];
  /** It refuses every call, so that nobody takes silence for success. */
  readonly isMissing?: boolean;
};

/** A tool whatever its options are. */
export type Tool = Definition<ToolOptionTable>;

export function defineTool<const Table extends ToolOptionTable>(
  definition: Definition<Table>,
): Tool {
  return definition;
}

/** For one that is still to come. */
export function missingTool(summary: string): Tool {
  return { summary, options: {}, run: refuse, isMissing: true };
}

function* refuse(call: ToolCall): ToolSteps<ToolResult> {
  return toolFailure(call, CRM_EXIT.unsupported, 'not supported by Holdfast yet');
}

/** A tool's own table wins where it gives one of these spellings another meaning. */
export const COMMON_OPTIONS = {
  help: { spelled: '--help -? -h --help-all', help: 'show this text' },
  version: { spelled: '--version -$', help: 'show the version' },
  verbose: { spelled: '-V --verbose', help: "ignored; see the daemon's log for details" },
} as const satisfies ToolOptionTable;

/** Success with text, which is complete with its newlines. */
export function toolSuccess(stdout: string): ToolResult {
  return { code: CRM_EXIT.ok, stdout, stderr: '' };
}

/** A failure in one sentence, with the command's name before it as the originals have it. */
export function toolFailure({ program }: ToolCall, code: number, sentence: string): ToolResult {
  return { code, stdout: '', stderr: `${program}: ${sentence}\n` };
}

/** The version of Pacemaker whose commands these are; agents compare it (C5.8.9). */
const PACEMAKER_VERSION = '3.0.2';

export function versionText({ version }: ToolCall): string {
  return `Pacemaker ${PACEMAKER_VERSION}\nHoldfast ${version}, with the commands of Pacemaker\n`;
}
