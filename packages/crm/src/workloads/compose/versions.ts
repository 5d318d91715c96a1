/**
 * Stores the versions of a project on both nodes, so that a deployment can be rolled back after the files were edited
 * in place or a tag was rebuilt.
 *
 * A version is a directory with `paths`, `files.tar` and `version.json`. The file `current` names the deployed one.
 */
import { posix } from 'node:path';
import {
  fail,
  isBelow,
  ok,
  parseJsonText,
  quoteShellWord,
  type Result,
  shellLine,
} from '@holdfast/base';
import type { ComposeProject, ComposeSettings } from '@holdfast/compose';
import { SETUP_DIRECTORY } from '@holdfast/crm-status';
import { type NodePair, onBothNodes, type RecipeNode, runScript } from '../../change/nodes.ts';
import { backupStamp, type CommandsStep, type HostStep } from '../common/plan.ts';
import { type Checksums, commandsStep, directoryOf, parseChecksums } from './host.ts';

export type Version = {
  readonly id: string;
  readonly images: ComposeProject['images'];
  /** The place that holds the data of each mount, except for read-only files. */
  readonly mounts: readonly {
    readonly service: string;
    readonly target: string;
    readonly place: string;
  }[];
};

export type StoredVersion = Version & { readonly node: string; readonly checksums: Checksums };

const PACK =
  'tar -cf files.tar --numeric-owner -h --hard-dereference --no-recursion --verbatim-files-from';
const UNPACK = 'rm -rf tree; mkdir tree; tar -xpf files.tar --numeric-owner -C tree';
/** An existing directory keeps its owner and mode, unless it is within the project. */
const INSTALL = `while IFS= read -r p; do
  if [ -d "tree/$p" ]; then [ -d "/$p" ] && [ "\${p#"$project"/}" = "$p" ] || install -d $(stat -c '-m %a -o %u -g %g' "tree/$p") "/$p"
  elif ! cmp -s "tree/$p" "/$p"; then save "/$p"; cp -p "tree/$p" "/$p"; sync "/$p"
  elif [ "$(stat -Lc %a:%u:%g "tree/$p" "/$p" | uniq -u)" ]; then cp -p --attributes-only "tree/$p" "/$p"; fi
done <paths; rm -r tree`;
const STORED_CHECKSUMS = `tar -xf "$1/files.tar" --to-command='printf "%s /%s\\0" "$(sha256sum)" "$TAR_FILENAME"'`;

export function storePath({ project }: ComposeSettings, ...names: readonly string[]): string {
  return posix.join(SETUP_DIRECTORY, 'compose', project.replace(/[^\w-]|^$/g, '_'), ...names);
}

export function newVersion({ images, storage }: ComposeProject): Version {
  const mounts = storage
    .filter(({ placement }) => placement !== 'read-only')
    .flatMap(({ uses, to, key, kind, source = key }) =>
      uses.map(({ service, target, subpath = '' }) => ({
        service,
        target,
        place: (to ?? (kind === 'bind' ? key : source)) + subpath,
      })),
    );
  return { id: backupStamp(), images, mounts };
}

/** Returns the steps that store the first node's files on both nodes. `replacement` has the content of the first file. */
export function storeSteps(
  nodes: NodePair,
  settings: ComposeSettings,
  {
    project,
    version,
    replacement,
  }: {
    readonly project: ComposeProject;
    readonly version: Version;
    readonly replacement?: string | undefined;
  },
): readonly HostStep[] {
  const [{ name: node }] = nodes;
  const path = storePath(settings, version.id);
  const first = quoteShellWord(`tree${settings.files[0] ?? ''}`);
  return [
    ...nodes.map(({ name }) =>
      commandsStep(
        name,
        'create a directory for this version of the project',
        [`install -d -m 700 ${storePath(settings)} ${path}`],
        [`rm -rf ${path}`],
      ),
    ),
    {
      kind: 'file',
      node,
      path: `${path}/paths`,
      content: `${storedPaths(settings, project).join('\n')}\n`,
    },
    commandsStep(node, 'store these files', [
      `cd ${path}`,
      `${PACK} -C / -T - <paths`,
      ...(replacement === undefined
        ? []
        : [
            UNPACK,
            `${shellLine('cat', replacement)} >${first}`,
            `${PACK} -C tree -T - <paths`,
            'rm -r tree',
          ]),
      `${shellLine('printf', '%s', JSON.stringify(version))} >version.json`,
    ]),
    { kind: 'copy', node, path, files: [] },
  ];
}

/** Includes the parent directories, whose permissions may be all that protects a secret. */
function storedPaths(settings: ComposeSettings, project: ComposeProject): readonly string[] {
  const paths = [...project.files, ...mountedInputs(settings, project)].flatMap((path) =>
    path
      .split('/')
      .slice(1)
      .map((_, index, parts) => parts.slice(0, index + 1).join('/')),
  );
  return [...new Set(paths)].sort();
}

/** Returns the read-only bind mounts within the project directory. */
export function mountedInputs(
  settings: ComposeSettings,
  { storage }: ComposeProject,
): readonly string[] {
  return storage
    .filter(
      ({ placement, key }) => placement === 'read-only' && isBelow(directoryOf(settings), key),
    )
    .map(({ key }) => key);
}

/** Installs the files of a stored version and removes `surplus`. Every file that this changes is saved first. */
export function installFilesStep(
  node: string,
  settings: ComposeSettings,
  { id }: Version,
  surplus: readonly string[],
): CommandsStep {
  const saved = storePath(settings, `replaced-${backupStamp()}`);
  return commandsStep(
    node,
    'install the files of the project',
    [
      `cd ${storePath(settings, id)}; saved=${saved}; project=${quoteShellWord(directoryOf(settings).slice(1))}`,
      'save() { [ ! -e "$1" ] || { mkdir -p "$saved${1%/*}"; cp -p --backup=numbered "$1" "$saved$1"; cmp "$1" "$saved$1" >&2; }; }',
      UNPACK,
      ...INSTALL.split('\n'),
      ...surplus.map((path) => `${shellLine('save', path)}; ${shellLine('rm', '-f', path)}`),
      shellLine('sync', '-f', '.', directoryOf(settings)),
    ],
    [`if [ -d ${saved} ]; then cd ${saved}; find . -type f -exec cp -p {} /{} ';'; fi`],
  );
}

export function markCurrentStep(
  node: string,
  settings: ComposeSettings,
  { id }: Version,
): CommandsStep {
  return commandsStep(
    node,
    'record this version as deployed',
    [`cd ${storePath(settings)}`, `echo ${id} >next; sync next; mv next current; sync .`],
    [`rm -f ${storePath(settings, 'current')}`],
  );
}

/** Returns the content of a file of the store on each node. A missing file is empty. */
function readStoreFile(
  nodes: NodePair,
  settings: ComposeSettings,
  name: string,
): Promise<Result<readonly [string, string], string>> {
  return onBothNodes(nodes, (node) =>
    runScript(node, '[ ! -e "$1" ] || cat "$1"', { args: [storePath(settings, name)] }),
  );
}

/** Returns the deployed version, or undefined if the resource was configured by hand and never deployed. */
export async function readCurrentVersion(
  nodes: NodePair,
  settings: ComposeSettings,
): Promise<Result<StoredVersion | undefined, string>> {
  const ids = await readStoreFile(nodes, settings, 'current');
  if (!ids.ok) return ids;
  const [, newest = ''] = ids.value.toSorted();
  return newest === '' ? ok(undefined) : readVersion(nodes, settings, newest.trim());
}

export async function readVersion(
  [one, other]: NodePair,
  settings: ComposeSettings,
  id: string,
): Promise<Result<StoredVersion, string>> {
  const path = storePath(settings, id);
  const version = (await readCopy(one, path)) ?? (await readCopy(other, path));
  return version?.id === id
    ? ok(version)
    : fail(
        `the stored version ${path} is damaged; to deploy without a rollback, rename ${storePath(settings)} on both nodes`,
      );
}

async function readCopy(node: RecipeNode, path: string): Promise<StoredVersion | undefined> {
  const text = await runScript(node, 'cat "$1/version.json"', { args: [path] });
  const parsed = text.ok ? parseJsonText(text.value) : text;
  const sums = await runScript(node, STORED_CHECKSUMS, { args: [path] });
  if (!parsed.ok || !sums.ok) return undefined;
  return { ...(parsed.value as Version), node: node.name, checksums: parseChecksums(sums.value) };
}
