/**
 * Implements `crm --complete LINE` for bash and zsh. Prints one candidate per line, followed by a tab and its help
 * text.
 */
import { loadRootLevel } from '../shell/levels.ts';
import { createCrmProgram, readProgramOptionsOfLine } from '../shell/program.ts';
import { SHELL_EXIT_OK, type CrmShell, type ShellExitCode } from '../shell/shell.ts';
import { completeShellLine } from './complete-line.ts';
import type { ShellCandidate } from './completion-sources.ts';

/** Prints the candidates. `line` is the text after `crm`. */
export async function printCompletions(shell: CrmShell, line: string): Promise<ShellExitCode> {
  const { rest } = readProgramOptionsOfLine(line);
  const { typed, candidates } = await completeShellLine(shell, await loadRootLevel(), rest);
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
