/** Reads the engine, the project and its files on one node. */
import { posix } from 'node:path';
import {
  fail,
  hostInstallAdvice,
  isBelow,
  ok,
  parseJsonText,
  type Result,
  shellLine,
} from '@holdfast/base';
import {
  composeCommand,
  type ComposeEngine,
  type ComposeProject,
  type ComposeSettings,
  engineCommand,
  findComposeError,
  inspectComposeProject,
  type RunEngine,
} from '@holdfast/compose';
import { probeNode, type RecipeNode, runScript } from '../../change/nodes.ts';
import type { CommandsStep } from '../common/plan.ts';
import type { Planned } from '../common/application.ts';

/** The checksums of files, by path. */
export type Checksums = ReadonlyMap<string, string>;

export const COMPOSE_AGENT = 'ocf:holdfast:compose';

/** The files of a version pass through memory in one piece. */
const FILES_MIB_MAX = 150;

const CHECKSUMS =
  'while IFS= read -r path; do [ ! -f "$path" ] || printf "%s\\0" "$path"; done | xargs -0r sha256sum -z';

export function runnerOn(node: RecipeNode): RunEngine {
  return async (args) => {
    const output = await runScript(node, 'exec "$@"', { args });
    return output.ok ? output : fail(output.fault.slice(`${node.name}: `.length));
  };
}

/** Returns a command line for a plan. It addresses the local engine, even if root has selected another context. */
export function engineLine(engine: ComposeEngine, ...words: readonly string[]): string {
  return shellLine(engine, ...(engine === 'docker' ? ['-c', 'default'] : []), ...words);
}

export function commandsStep(
  node: string,
  title: string,
  commands: readonly string[],
  undo: readonly string[] = [],
): CommandsStep {
  return { kind: 'commands', node, title, commands, undo };
}

export function directoryOf({ files: [first = '/'] }: Pick<ComposeSettings, 'files'>): string {
  return posix.dirname(first);
}

/** Returns the project if the node could start it. The file `replacement` is read in place of the first file. */
export async function readProject(
  node: RecipeNode,
  settings: ComposeSettings,
  replacement?: string,
): Planned<ComposeProject> {
  const run: RunEngine = (words) =>
    runnerOn(node)(
      replacement === undefined ? words : replaceFirstFile(words, settings, replacement),
    );
  const project = await inspectComposeProject(run, settings);
  if (!project.ok) return fail([`${node.name}: ${project.fault}`]);
  const { problems, images, files } = project.value;
  const log = await run([
    'sh',
    '-c',
    '"$@" 2>&1',
    'sh',
    ...composeCommand(settings, 'config', '-q'),
  ]);
  const unset = new Set(log.ok ? log.value.match(/\w+(?=\\?" variable is not set)/g) : []);
  const errors = [
    ...[...unset].map(
      (name) =>
        `the variable ${name} is not set; define it in ${directoryOf(settings)}/.env, because the cluster does not use your shell's environment`,
    ),
    ...images
      .filter(({ digest }) => digest === undefined)
      .map(({ name }) => `the image ${name} is missing; pull or build it on this node`),
    ...(await findSizeErrors(node, files)),
    ...problems.map(({ message }) => message),
    ...files
      .filter((path) => path.includes('\n'))
      .map((path) => `the file name ${JSON.stringify(path)} contains a line break; rename it`),
  ];
  return errors.length === 0 ? project : fail(errors.map((text) => `${node.name}: ${text}`));
}

async function findSizeErrors(
  node: RecipeNode,
  files: readonly string[],
): Promise<readonly string[]> {
  const script = 'du -cmlL --apparent-size --files0-from=- | tail -n 1';
  const total = await runScript(node, script, { input: files.join('\0') });
  const mebibytes = total.ok ? Number.parseInt(total.value, 10) : 0;
  return mebibytes > FILES_MIB_MAX
    ? [
        `the project's files and read-only bind mounts have ${mebibytes} MiB, but at most ${FILES_MIB_MAX} MiB are copied; move the large ones into an image or a volume, or name their mount with --local and copy it yourself`,
      ]
    : [];
}

function replaceFirstFile(
  words: readonly string[],
  settings: ComposeSettings,
  replacement: string,
): readonly string[] {
  return words.flatMap((word, index) => {
    if (word !== settings.files[0]) return word;
    return words[index - 1] === '--file'
      ? [replacement, '--project-directory', directoryOf(settings)]
      : replacement;
  });
}

/** Returns an error for everything that the project needs on a node, and that is not copied there. */
export async function findMissingNeeds(
  node: RecipeNode,
  settings: ComposeSettings,
  { external, storage }: ComposeProject,
): Promise<readonly string[]> {
  const { engine } = settings;
  const needs = [
    ...external.map(({ kind, name }) => ({
      test: engineCommand(engine, kind, 'inspect', name),
      error: `the external ${kind} ${name} is missing; run ${shellLine(engine, kind, 'create', name)}`,
    })),
    ...storage
      .filter(
        ({ kind, placement, key }) =>
          kind === 'bind' && placement === 'read-only' && !isBelow(directoryOf(settings), key),
      )
      .map(({ key }) => ({
        test: ['test', '-e', key],
        error: `the read-only bind mount ${key} is missing; copy it to this node`,
      })),
    ...storage
      .filter(({ isLocalFile }) => isLocalFile === true)
      .map(({ key }) => ({
        test: ['test', '-f', key],
        error: `the file ${key} is missing, and --local does not copy it; mount it with :ro and omit --local, or copy it to this node`,
      })),
  ];
  const unsupported = await findComposeError(runnerOn(node), settings);
  const errors = unsupported === undefined ? [] : [`${node.name}: ${unsupported}`];
  for (const { test, error } of needs)
    if (!(await runnerOn(node)(test)).ok) errors.push(`${node.name}: ${error}`);
  return errors;
}

/** Returns the engine's description of all its containers or volumes. */
export async function inspectAll<Item>(
  node: RecipeNode,
  engine: ComposeEngine,
  kind: 'container' | 'volume',
): Promise<Result<readonly Item[], string>> {
  // Another program may remove an object after it was listed.
  const script = `for attempt in 1 2 3; do
  ids=$("$@" ls -q${kind === 'container' ? 'a' : ''}) || exit
  [ -n "$ids" ] || exec echo []
  if list=$("$@" inspect $ids); then printf %s "$list"; exit; fi
done; exit 1`;
  const output = await runScript(node, script, { args: engineCommand(engine, kind) });
  if (!output.ok) {
    const advice = await hostInstallAdvice(runnerOn(node), engine);
    return fail(`${output.fault}; start ${engine}, or if it is missing, ${advice}`);
  }
  const parsed = parseJsonText(output.value);
  return parsed.ok && Array.isArray(parsed.value)
    ? ok(parsed.value as Item[])
    : fail(`${node.name}: ${engine} ${kind} inspect printed invalid JSON`);
}

export async function enableEngineSteps(
  node: RecipeNode,
  engine: ComposeEngine,
): Promise<readonly CommandsStep[]> {
  const unit = engine === 'docker' ? 'docker.service' : 'podman.socket';
  const state = await probeNode(node, 'systemctl is-enabled "$1" | emit boot', [unit]);
  if (!state.ok || state.value.first('boot') !== 'disabled') return [];
  return [
    commandsStep(
      node.name,
      `start ${unit} at boot`,
      [`systemctl enable --now ${unit}`],
      [`systemctl disable ${unit}`],
    ),
  ];
}

/** Leaves out the files that do not exist. */
export async function readChecksums(
  node: RecipeNode,
  files: readonly string[],
): Promise<Result<Checksums, string>> {
  const output = await runScript(node, CHECKSUMS, { input: `${files.join('\n')}\n` });
  return output.ok ? ok(parseChecksums(output.value)) : output;
}

export function parseChecksums(text: string): Checksums {
  return new Map(
    text
      .split('\0')
      .slice(0, -1)
      .map((line) => [line.slice(line.indexOf('/')), line.slice(0, line.indexOf(' '))]),
  );
}
