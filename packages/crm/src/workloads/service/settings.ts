/** Tells the user of `crm setup service` which settings will be compared, and which of them differ already. */
import {
  fail,
  identifiesService,
  isBelow,
  isLeftoverFile,
  LIST_PACKAGED_SETTINGS,
  ok,
  packagedSettings,
  type Result,
} from '@holdfast/base';
import { type NodePair, onBothNodes, probeNode, type RecipeNode } from '../../change/nodes.ts';
import { type Given, NONE, type Questions } from '../common/answers.ts';
import type { Planned } from '../common/application.ts';
import type { PlanningContext, RecipePlan } from '../common/plan.ts';
import { FIND_PATHS, pathsOf, sharedFilesQuestion } from '../common/shared-files.ts';
import { parseServiceProgram, programName } from '../units/program.ts';
import type { ServiceAnswers } from './questions.ts';

const LIST_PROGRAMS = String.raw`for name; do case $name in
  *.service | *.timer)
    systemctl show --property=FragmentPath --value -- "$name"
    systemctl show --property=ExecStart --value -- "$name" | sed -n 's/^{ path=\(\/[^;]*\) ;.*/\1/p';;
  *) command -v -- "$name" || true
esac; done 2>/dev/null | emit path`;
/** A link counts by its target's name. A mounted directory holds data. */
const LIST_DIGESTS = String.raw`{ find "$@" -xdev \( -type l -printf '%l  %p\n' -o -type f -exec sha256sum {} + \) 2>/dev/null || true; } | emit file`;
const SHOWN_MAX = 10;

/** If no package tells where the settings are, only the user can. */
export async function settingsQuestions(
  [node]: NodePair,
  answers: Given<ServiceAnswers>,
): Promise<Questions<ServiceAnswers>> {
  if (answers.service === undefined || answers.sharedFiles !== undefined) return [];
  const packaged = await findPackagedSettings(node, answers.service);
  if (!packaged.ok || packaged.value.length > 0) return [];
  const text = "Directory or file with the service's settings, to be kept equal on both nodes";
  return [{ ...sharedFilesQuestion(answers.mount), text, proposal: NONE }];
}

export async function withSettingsNotes(
  { nodes, answers }: PlanningContext<ServiceAnswers>,
  plan: Result<RecipePlan, readonly string[]>,
): Planned<RecipePlan> {
  const { service, mount = [], name } = answers;
  if (!plan.ok || service === undefined) return plan;
  const packaged = await findPackagedSettings(nodes[0], service);
  if (!packaged.ok) return fail([packaged.fault]);
  const paths = [...new Set([...packaged.value, ...pathsOf(answers.sharedFiles)])];
  const isLocal = (path: string): boolean => !mount.some((each) => isBelow(each, path));
  const notes =
    paths.length === 0
      ? ok([
          `No package has settings for ${service.join(' or ')}, so the nodes compare only the files that it names. Give the paths of any other settings with --shared-files.`,
        ])
      : await describeSettings(nodes, name, paths.filter(isLocal), isLocal);
  if (!notes.ok) return fail([notes.fault]);
  return ok({ ...plan.value, notes: [...(plan.value.notes ?? []), ...notes.value] });
}

async function findPackagedSettings(
  node: RecipeNode,
  services: readonly string[],
): Promise<Result<readonly string[], string>> {
  const names = services.map((each) => programName(parseServiceProgram(each, '')));
  const programs = await probeNode(node, LIST_PROGRAMS, names);
  if (!programs.ok) return programs;
  const paths = programs.value.all('path').filter(identifiesService);
  if (paths.length === 0) return ok([]);
  const owned = await probeNode(node, LIST_PACKAGED_SETTINGS, paths);
  if (!owned.ok) return owned;
  const settings = packagedSettings(owned.value.all('package'), owned.value.all('entry'));
  const existing = await probeNode(node, FIND_PATHS, settings);
  return existing.ok ? ok(existing.value.all('found')) : existing;
}

async function describeSettings(
  nodes: NodePair,
  name: string,
  paths: readonly string[],
  isLocal: (path: string) => boolean,
): Promise<Result<readonly string[], string>> {
  if (paths.length === 0) return ok([]);
  const lists = await onBothNodes(nodes, (node) => probeNode(node, LIST_DIGESTS, paths));
  if (!lists.ok) return lists;
  const files = lists.value.map(({ all }) => new Set(all('file')));
  const lines = files
    .flatMap((each) => [...each])
    .filter((line) => !files.every((each) => each.has(line)));
  const differing = [...new Set(lines.map((line) => line.slice(line.indexOf('  /') + 2)))]
    .filter((path) => isLocal(path) && !isLeftoverFile(path.slice(path.lastIndexOf('/') + 1)))
    .sort();
  const rest = differing.length > SHOWN_MAX ? ` and ${differing.length - SHOWN_MAX} more` : '';
  return ok([
    `The nodes will compare the settings in ${paths.join(', ')}.`,
    ...(differing.length === 0
      ? []
      : [
          `These files differ between the nodes already: ${differing.slice(0, SHOWN_MAX).join(', ')}${rest}. crm resource sync-files ${name} leaves them alone, unless you add --overwrite.`,
        ]),
  ]);
}
