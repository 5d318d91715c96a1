/** `crm resource diff`: shows how the files of resources differ between the nodes. */
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { fetchCib } from '../../../core/cib/change.ts';
import type { FileHistory } from '../../../host/files/baseline.ts';
import type { FileNodes } from '../../../host/files/changes.ts';
import { holdsPrivateKey } from '../../../host/files/keys.ts';
import type { FileVersion } from '../../../host/files/requests.ts';
import type { FileDifference } from '../../../host/files/service-files.ts';
import { withConversations } from '../../../host/member-command.ts';
import { setupsIn } from '../../../workloads/common/setups.ts';
import { diffWithLocalFile } from '../../cluster/run-on-nodes.ts';
import { describeCompared } from './compared.ts';
import { type Differences, findDifferences } from './differences.ts';

const KEY_PATH = /(\.key|secret)$|key\d*\.pem$|\/private\//;

/** Exits with 1 if anything differs, like diff(1), and also if nothing was compared. */
export async function diffResourceFiles(
  shell: CrmShell,
  ids: readonly string[],
  showsAll = false,
): Promise<ShellExitCode> {
  const found = await withConversations(shell, (conversations) =>
    findDifferences(shell, { ids, conversations }),
  );
  if (!found.ok) return reportShellError(shell, found.fault);
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellError(shell, read.fault.message);
  const { peers, isComplete } = found.value;
  const setUp = showsAll ? [] : setupsIn(read.value.cib).flatMap((each) => each.ids);
  const { texts, known } = await describeDifferences(found.value, setUp);
  for (const warning of peers.flatMap(({ warnings }) => warnings))
    printShellWarning(shell, warning);
  const { lines, isEmpty } = describeCompared(found.value);
  shell.io.out(lines.map((line) => `${line}\n`).join(''));
  if (known.length > 0)
    shell.io.out(`Never equal, and unchanged since the setup (see --all): ${known.join(', ')}\n`);
  shell.io.out(texts.join(''));
  if (texts.length > 0 || !isComplete || isEmpty) return SHELL_EXIT_FAILED;
  const subject = known.length === 0 ? 'No differences' : 'No new differences';
  shell.io.out(`${subject} were found, apart from any comments and blank lines.\n`);
  return SHELL_EXIT_OK;
}

/** The plan of a setup has shown the `known` differences, and many are intended, such as a generated password. */
async function describeDifferences(
  { peers, others }: Differences,
  setUp: readonly string[],
): Promise<{ readonly texts: readonly string[]; readonly known: readonly string[] }> {
  const texts = [...new Set(others.map(({ name }) => `${name} differs between the nodes\n`))];
  const known = new Set<string>();
  for (const { nodes, files } of peers)
    for (const file of files.filter(({ kind, isCosmetic }) => kind !== 'local' && !isCosmetic))
      if (file.kind === 'setting' && file.history === 'as-found' && setUp.includes(file.resource))
        known.add(file.path);
      else texts.push(await describe(nodes, file), historyLine(nodes, file));
  return { texts, known: [...known] };
}

function historyLine([, { name }]: FileNodes, { history, kind }: FileDifference): string {
  const texts: Record<FileHistory, string> = {
    'changed-here': 'changed on this node',
    'changed-there': `changed on ${name}`,
    'changed-on-both': 'changed on both nodes',
    'never-equal': 'has never been equal',
    'as-found': 'has never been equal',
    forgotten: 'the nodes have no common record of it',
  };
  return kind === 'program' ? '' : `  (${texts[history]})\n`;
}

async function describe([own, { name }]: FileNodes, file: FileDifference): Promise<string> {
  const { path, here, there, texts } = file;
  if (here === undefined) return `${path} exists on ${name}, but not here\n`;
  if (there === undefined) return `${path} is missing on ${name}\n`;
  if (here.type === 'l' || there.type === 'l')
    return `${path} links to ${targetOf(here)} here, and to ${targetOf(there)} on ${name}\n`;
  if (here.digest === there.digest)
    return `${path} has ${rightsOf(here)} here, and ${rightsOf(there)} on ${name}\n`;
  if (texts === undefined || KEY_PATH.test(path) || texts.some(holdsPrivateKey))
    return `${path} differs between the nodes\n`;
  const diff = await diffWithLocalFile(path, [own.name, name], Buffer.from(texts[1], 'latin1'));
  return diff.ok ? diff.value : `${path} differs between the nodes (${diff.fault})\n`;
}

function targetOf({ type, digest }: FileVersion): string {
  return type === 'l' ? digest : 'nothing';
}

function rightsOf({ owner, mode }: FileVersion): string {
  return `owner ${owner} and mode ${mode}`;
}
