/**
 * Implements `crm --complete LINE` for bash and zsh. Prints one candidate per line, followed by a tab and its help
 * text.
 */
import type { RootLevel } from '../lookup.ts';
import { createCrmProgram, readProgramOptionsOfLine } from '../global-options.ts';
import { SHELL_EXIT_OK, type CrmShell, type ShellExitCode } from '../shell.ts';
import { completeShellLine } from './line.ts';
import type { ShellCandidate } from './sources.ts';

/** Prints the candidates. `line` is the text after `crm`. */
export async function printCompletions(
  shell: CrmShell,
  root: RootLevel,
  line: string,
): Promise<ShellExitCode> {
  const { rest } = readProgramOptionsOfLine(line);
  const { typed, candidates } = await completeShellLine({ shell, root, level: root }, rest);
  const isFirst = rest === typed;
  const offered = isFirst && typed.startsWith('-') ? programOptions() : candidates;
  for (const { word, help = '' } of offered)
    if (word.startsWith(typed)) shell.io.out(`${word}\t${help.replace(/\s+/g, ' ')}\n`);
  return SHELL_EXIT_OK;
}

function programOptions(): readonly ShellCandidate[] {
  return createCrmProgram()
    .options.filter(({ hidden }) => !hidden)
    .map(({ long, short, description }) => ({ word: long ?? short ?? '', help: description }));
}
