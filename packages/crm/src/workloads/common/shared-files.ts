/** The option `--shared-files`, which sets the meta-attribute of the same name. */
import { posix } from 'node:path';
import { fail, isBelow, ok, type Result } from '@holdfast/base';
import { type NodePair, onBothNodes, probeNode } from '../../change/nodes.ts';
import type { Pair, PlanningContext, RecipePlan } from './plan.ts';
import { metaEdit } from './setting-updates.ts';
import { metaOf, type Settings, valueSetting } from './setting.ts';
import { type Given, ifGiven, isNone, NONE, type Question, type Questions } from './answers.ts';

export type SharedFilesAnswers = Given<{ sharedFiles: readonly string[] }>;

const OPTION = 'shared-files';
const OF_THE_HOST = /^\/((boot|etc|home|root|tmp|usr|var|var\/lib)?$|(dev|proc|run|sys)(\/|$))/;
export const FIND_PATHS = `for path; do if [ -e "$path" ] || [ -L "$path" ]; then printf 'found=%s\\n' "$path"; fi; done`;

export function isSystemDirectory(path: string): boolean {
  return OF_THE_HOST.test(path);
}

export function sharedFilesQuestions(
  answers: SharedFilesAnswers,
  mounts: readonly string[] = [],
): Questions<SharedFilesAnswers> {
  return ifGiven(answers, [sharedFilesQuestion(mounts)]);
}

export function sharedFilesQuestion(mounts: readonly string[] = []): Question<SharedFilesAnswers> {
  const check = (answer: readonly string[]): string | undefined =>
    pathsOf(answer)
      .map((path) => findPathError(path, mounts))
      .find((error) => error !== undefined);
  return { option: 'sharedFiles', text: 'Files that must be equal on both nodes', check };
}

function findPathError(path: string, mounts: readonly string[]): string | undefined {
  if (!path.startsWith('/')) return 'expected an absolute path';
  if (/[\s,*?\p{Cc}]/u.test(path))
    return 'a path must not contain a space, a comma or a wildcard; repeat the option, or name the directory';
  if (isSystemDirectory(path))
    return `${path} belongs to the host; name the service's own files, such as /etc/nginx`;
  return mounts.some((mount) => isBelow(normalize(mount), path))
    ? `${path} is on the replicated volume; omit it`
    : undefined;
}

/** Returns a planner that inspects nothing else if a path is missing. */
export function withSharedFilesChecked<Answers extends SharedFilesAnswers>(
  plan: (context: PlanningContext<Answers>) => Promise<Result<RecipePlan, readonly string[]>>,
): typeof plan {
  return async (context) => {
    const missing = await findMissingSharedFiles(context.nodes, context.answers);
    return missing.length > 0 ? fail(missing) : plan(context);
  };
}

/** A path that only one node has is valid, because it can be copied. */
async function findMissingSharedFiles(
  nodes: NodePair,
  answers: SharedFilesAnswers,
): Promise<readonly string[]> {
  const paths = pathsOf(answers.sharedFiles);
  if (paths.length === 0) return [];
  const outputs = await onBothNodes(nodes, (node) => probeNode(node, FIND_PATHS, paths));
  if (!outputs.ok) return [outputs.fault];
  const found = outputs.value.flatMap(({ all }) => all('found'));
  return paths
    .filter((path) => !found.includes(path))
    .map((path) => `--${OPTION} ${path}: neither node has this path; correct or create it`);
}

/** `own` are the paths that the recipe itself lists. */
export function sharedFilesMeta(
  answers: SharedFilesAnswers,
  own: readonly string[] = [],
): Readonly<Record<string, string>> {
  const paths = [...new Set([...own, ...pathsOf(answers.sharedFiles)])];
  return paths.length === 0 ? {} : { [OPTION]: paths.join(' ') };
}

export function sharedFilesAdvice(answers: SharedFilesAnswers, name: string): readonly string[] {
  const paths = pathsOf(answers.sharedFiles);
  return paths.length === 0
    ? []
    : [
        `After a change in ${paths.join(' or ')}, copy it to the other node with crm resource sync-files ${name}`,
      ];
}

export function sharedFilesSettings(
  { cib, nodes }: Pair,
  id: string,
  own: readonly string[] = [],
): Settings<SharedFilesAnswers> {
  const isGiven = (path: string): boolean => path !== '' && !own.includes(path);
  const current = (metaOf(cib, id, OPTION) ?? '').split(/[\s,]+/).filter(isGiven);
  return {
    sharedFiles: valueSetting<readonly string[]>(current.length === 0 ? [NONE] : current, {
      normalize: (answer) => pathsOf(answer).filter(isGiven).sort().join(' '),
      update: async (sharedFiles) => {
        const errors = await findMissingSharedFiles(nodes, { sharedFiles });
        if (errors.length > 0) return fail(errors);
        const value = sharedFilesMeta({ sharedFiles }, own)[OPTION] ?? null;
        return ok({
          text: `set the shared files of ${id} to ${value ?? NONE}`,
          edits: [metaEdit(id, OPTION, value)],
        });
      },
    }),
  };
}

export function pathsOf(answer: readonly string[] = []): readonly string[] {
  return isNone(answer) ? [] : [...new Set(answer.map(normalize))];
}

function normalize(path: string): string {
  return posix.normalize(path).replace(/(?<=.)\/$/, '');
}
