/** `crm resource sync-files`: copies the files that must be equal from this node to the others. */
import { dirname, join } from 'node:path';
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { type CrmShell, SHELL_EXIT_OK } from '../../../core/shell.ts';
import { onClusterHosts, THIS_HOST } from '../../../host/cluster-hosts.ts';
import { reportHostAnswers } from '../../cluster/run-on-nodes.ts';
import { type RecipeNode, runScript } from '../../../change/nodes.ts';
import { type FileDifference, findDifferences } from './differences.ts';
import { type PlanOutcome, type Outcome, CLUSTER_SUBJECT } from '../../../change/plan.ts';

/** Backups are kept elsewhere, because a service would read a copy in its configuration directory. */
const BACKUPS = '/var/backups/holdfast';
const BACK_UP = `set -e; to=$1; shift; umask 077; mkdir -p -- "$to"
for path; do [ ! -f "$path" ] || { mkdir -p -- "$to\${path%/*}"; cp -pL -- "$path" "$to$path"; }; done; sync -f -- "$to"`;
const CREATE_DIRECTORIES = 'tar -C / -xpf - --skip-old-files --keep-directory-symlink';
/** The old file's ACL and SELinux label are kept. The size shows whether the connection was cut during the transfer. */
const WRITE = `set -e; path=$1; [ "$6" != follow ] || path=$(readlink -f -- "$1")
new=$(mktemp -- "\${path%/*}/.holdfast-XXXXXX"); trap 'rm -f -- "$new"' EXIT
cat >"$new"; [ "$(wc -c <"$new")" = "$4" ]
[ ! -f "$path" ] || cp --attributes-only --preserve=all -L -- "$path" "$new"
chown -- "$2" "$new"; chmod -- "$3" "$new"; touch -d "@$5" -- "$new"; sync -- "$new"; mv -T -- "$new" "$path"`;

/** The cluster may have any size, a node may be down, and files that still differ are a finding. */
export async function planFileSync(
  shell: CrmShell,
  ids: readonly string[],
  overwrite: boolean,
): Promise<PlanOutcome> {
  const found = await findDifferences(shell, ids, 'must-match');
  if (!found.ok) return found;
  const { files, isComplete } = found.value;
  const command = shellLine('crm', 'resource', 'sync-files', ...ids);
  const change = {
    kind: 'resource sync-files',
    subject: ids.join(' ') || CLUSTER_SUBJECT,
    command,
  };
  const finish = async (): Promise<Outcome<string>> => {
    const after = files.length === 0 ? found : await findDifferences(shell, ids, 'must-match');
    if (!after.ok) return after;
    const remaining = [...after.value.others, ...after.value.files.map(({ path }) => path)];
    if (remaining.length > 0)
      return fail(`the nodes still differ in ${remaining.join(', ')}; correct this by hand`);
    return after.value.isComplete ? ok('') : fail([]);
  };
  if (files.length === 0) {
    const text = isComplete ? 'No file needs to be copied.\n' : 'No file was copied.\n';
    return ok({ change, steps: [], text, finish });
  }
  const details = files.map((file) => `${file.host.name}: ${actionText(file)}`);
  const text = `${details.join('\n')}\n`;
  const conflict = overwrite ? undefined : files.find(isNewerThere);
  if (conflict !== undefined) {
    shell.io.out(text);
    return fail(
      `${conflict.path} may have been changed on ${conflict.host.name}, so nothing was copied; run this command there, or add --overwrite`,
    );
  }
  const steps = [{ title: 'copy the files', details, run: () => copyFiles(shell, files) }];
  const summary = ['Copy the files of this node:', ...details];
  return ok({ change, steps, text, summary, question: 'Make these changes?', finish });
}

async function copyFiles(shell: CrmShell, files: readonly FileDifference[]): Promise<Outcome> {
  const backup = join(BACKUPS, new Date(shell.io.now()).toISOString());
  const hosts = [...new Set(files.map(({ host }) => host))];
  const answers = await onClusterHosts(shell, hosts, (access, host) =>
    updateNode(
      { ...host, access },
      files.filter((each) => each.host === host),
      backup,
    ),
  );
  const code = reportHostAnswers(shell, answers, `updated; any replaced files are in ${backup}`);
  return code === SHELL_EXIT_OK ? ok(undefined) : fail([]);
}

function isNewerThere({ here, there }: FileDifference): boolean {
  return there !== undefined && there.modifiedAt > (here?.modifiedAt ?? -Infinity);
}

function actionText(file: FileDifference): string {
  const { path, here, there } = file;
  if (here === undefined) return `remove ${path}`;
  return there === undefined
    ? `create ${path}`
    : `replace ${path}${isNewerThere(file) ? ', which is newer' : ''}`;
}

async function updateNode(
  node: RecipeNode,
  files: readonly FileDifference[],
  backup: string,
): Promise<Result<unknown, string>> {
  const saved = await runScript(node, BACK_UP, {
    args: [backup, ...files.map(({ path }) => path)],
  });
  if (!saved.ok) return saved;
  for (const file of files) {
    const updated = await updateFile(node, file);
    if (!updated.ok)
      return fail(`${file.path} was not updated (${updated.fault}); the backups are in ${backup}`);
  }
  const hasUnit = files.some(({ path }) => path.includes('/systemd/'));
  return hasUnit
    ? runScript(node, '[ ! -d /run/systemd/system ] || systemctl daemon-reload')
    : ok('');
}

async function updateFile(
  node: RecipeNode,
  { path, here, there }: FileDifference,
): Promise<Result<unknown, string>> {
  if (here === undefined) return runScript(node, 'rm -f -- "$1"', { args: [path] });
  const created = there === undefined ? await createParents(node, path) : ok('');
  if (!created.ok) return created;
  if (here.link !== '') return runScript(node, 'ln -sfT -- "$@"', { args: [here.link, path] });
  const content = await THIS_HOST.readFile(path);
  if (!content.ok) return content;
  if (content.value === undefined) return fail('it no longer exists here');
  // A listed path that is itself a link stands for its target.
  const args = [
    path,
    here.owner,
    here.mode,
    content.value.length,
    here.modifiedAt,
    there?.link === '' ? 'follow' : '',
  ];
  return runScript(node, WRITE, { args: args.map(String), input: content.value });
}

/** A new directory gets the owner and mode that it has here, because those may be all that protects its files. */
async function createParents(node: RecipeNode, path: string): Promise<Result<unknown, string>> {
  const parents = ['.'];
  for (let each = dirname(path); each !== dirname(each); each = dirname(each))
    parents.splice(1, 0, `.${each}`);
  const archive = await THIS_HOST.run([
    'tar',
    '-C',
    '/',
    '--no-recursion',
    '-chf',
    '-',
    ...parents,
  ]);
  return archive.ok
    ? runScript(node, CREATE_DIRECTORIES, { input: archive.value.stdout })
    : archive;
}
