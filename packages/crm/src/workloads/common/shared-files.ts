/** The option `--shared-files`, which sets the meta-attribute of the same name. */
import { posix } from 'node:path';
import { fail, isBelow, ok } from '@holdfast/base';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import { type NodePair, onBothNodes, probeNode } from '../../change/nodes.ts';
import { repeatedAnswer } from './application.ts';
import type { PlanningContext } from './plan.ts';
import { metaEdit } from './setting-updates.ts';
import { metaOf, type Settings, valueSetting } from './setting.ts';

const OPTION = 'shared-files';
const NONE = 'none';
const OF_THE_HOST = /^\/((boot|etc|home|root|tmp|usr|var|var\/lib)?$|(dev|proc|run|sys)(\/|$))/;
const FIND_PATHS = `for path; do if [ -e "$path" ] || [ -L "$path" ]; then printf 'found=%s\\n' "$path"; fi; done`;

export function isSystemDirectory(path: string): boolean {
  return OF_THE_HOST.test(path);
}

export function sharedFilesQuestions(answers: SetupAnswers): readonly SetupQuestion[] {
  const check = (answer: string): string | undefined =>
    pathsOf(answer)
      .map((path) => findPathError(path, answers['mount']))
      .find((error) => error !== undefined);
  return OPTION in answers
    ? [{ option: OPTION, text: 'Files that must be equal on both nodes', check }]
    : [];
}

function findPathError(path: string, mount: string | undefined): string | undefined {
  if (!path.startsWith('/')) return 'expected an absolute path';
  if (/[\s,*?\p{Cc}]/u.test(path))
    return 'a path must not contain a space, a comma or a wildcard; repeat the option, or name the directory';
  if (isSystemDirectory(path))
    return `${path} belongs to the host; name the service's own files, such as /etc/nginx`;
  return mount !== undefined && isBelow(normalize(mount), path)
    ? `${path} is on the replicated volume; omit it`
    : undefined;
}

/** A path that only one node has is valid, because it can be copied. */
export async function findMissingSharedFiles(
  nodes: NodePair,
  answers: SetupAnswers,
): Promise<readonly string[]> {
  const paths = pathsOf(answers[OPTION]);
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
  answers: SetupAnswers,
  own: readonly string[] = [],
): Readonly<Record<string, string>> {
  const paths = [...new Set([...own, ...pathsOf(answers[OPTION])])];
  return paths.length === 0 ? {} : { [OPTION]: paths.join(' ') };
}

export function sharedFilesAdvice(answers: SetupAnswers): readonly string[] {
  const paths = pathsOf(answers[OPTION]);
  return paths.length === 0
    ? []
    : [
        `After a change in ${paths.join(' or ')}, copy it to the other node with crm resource sync-files ${answers['name'] ?? ''}`,
      ];
}

export function sharedFilesSettings(
  { cib, nodes }: PlanningContext,
  id: string,
  own: readonly string[] = [],
): Settings {
  const isGiven = (path: string): boolean => path !== '' && !own.includes(path);
  const current = (metaOf(cib, id, OPTION) ?? '').split(/[\s,]+/).filter(isGiven);
  return {
    [OPTION]: valueSetting(current.join('\n') || NONE, {
      normalize: (answer) => pathsOf(answer).filter(isGiven).sort().join(' '),
      update: async (answer) => {
        const errors = await findMissingSharedFiles(nodes, { [OPTION]: answer });
        if (errors.length > 0) return fail(errors);
        const value = sharedFilesMeta({ [OPTION]: answer }, own)[OPTION] ?? null;
        return ok({
          text: `set the shared files of ${id} to ${value ?? NONE}`,
          edits: [metaEdit(id, OPTION, value)],
        });
      },
    }),
  };
}

function pathsOf(answer = NONE): readonly string[] {
  return answer === NONE ? [] : [...new Set(repeatedAnswer(answer).map(normalize))];
}

function normalize(path: string): string {
  return posix.normalize(path).replace(/(?<=.)\/$/, '');
}
