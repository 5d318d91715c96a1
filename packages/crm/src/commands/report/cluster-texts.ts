/** Collects the output of the shell's own status commands for a report. */
import { everyResource, readConfiguration } from '@holdfast/cib';
import { fetchCib } from '../../core/cib/change.ts';
import { closeShell, type CrmShell, openShell } from '../../core/shell.ts';
import type { ReportText } from './host-texts.ts';

const COMMANDS: Readonly<Record<string, string>> = {
  'status.txt': 'status full',
  'status.json': 'cluster status --json',
  'ring.txt': 'corosync status ring',
  'quorum.txt': 'quorum status',
  'configuration.crm': 'configure show',
  'verify.txt': 'verify',
  'history.txt': 'history list 500 --local',
  'fencing.txt': 'fence status',
  'fences.txt': 'fence history',
};
/** Maximum number of resources whose placement is explained. */
const EXPLAINED_MAX = 200;

/** Returns the output of each command. If a command fails, its error message takes the place of the output. */
export async function collectClusterTexts(shell: CrmShell): Promise<readonly ReportText[]> {
  const read = await fetchCib(shell);
  if (!read.ok) return [{ name: 'status.txt', text: `${read.fault.message}\n` }];
  const texts: ReportText[] = [];
  for (const [name, line] of Object.entries(COMMANDS))
    texts.push({ name, text: await captureShellCommand(shell, line.split(' ')) });
  const { resources } = readConfiguration(read.value.cib).configuration;
  const decisions: string[] = [];
  for (const { id } of [...everyResource(resources)].slice(0, EXPLAINED_MAX))
    decisions.push(`# ${id}\n${await captureShellCommand(shell, ['explain', '--all', id])}`);
  return [...texts, { name: 'decisions.txt', text: decisions.join('\n') }];
}

/** Returns the output that `crm WORDS…` would print on this node without a terminal. */
export async function captureShellCommand(
  shell: CrmShell,
  words: readonly string[],
): Promise<string> {
  let said = '';
  const take = (text: string): void => {
    said += text;
  };
  const io = { ...shell.io, out: take, err: take, confirm: undefined };
  const inner = openShell(io, { ...shell.options, isForced: false, isJson: false });
  try {
    await shell.runCommandIn?.(inner, words);
  } finally {
    closeShell(inner);
  }
  return said;
}
