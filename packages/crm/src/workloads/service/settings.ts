/** Tells the user of `crm setup service` which settings will be compared, and which of them differ already. */
import {
  fail,
  identifiesService,
  isBelow,
  LIST_PACKAGED_SETTINGS,
  ok,
  packagedSettings,
  type Result,
} from '@holdfast/base';
import { type NodePair, probeNode, type RecipeNode } from '../../change/nodes.ts';
import { findChanges, listOnBoth } from '../../host/files/changes.ts';
import { directFileNode } from '../../host/files/operations.ts';
import { isCosmetic, readTexts } from '../../host/files/texts.ts';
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
const SHOWN_MAX = 10;

type Paths = Result<readonly string[], string>;

/** At a terminal, both the question and the plan need the package manager's response. */
const lastQueries = new WeakMap<RecipeNode, { readonly key: string; readonly paths: Paths }>();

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
      ? [
          `No package has settings for ${service.join(' or ')}, so the nodes compare only the files that it names. Give the paths of any other settings with --shared-files.`,
        ]
      : await describeSettings(nodes, name, paths.filter(isLocal), mount);
  return ok({ ...plan.value, notes: [...(plan.value.notes ?? []), ...notes] });
}

async function findPackagedSettings(node: RecipeNode, services: readonly string[]): Promise<Paths> {
  const key = services.join('\0');
  const last = lastQueries.get(node);
  const paths = last?.key === key ? last.paths : await queryPackages(node, services);
  if (paths.ok) lastQueries.set(node, { key, paths });
  return paths;
}

async function queryPackages(node: RecipeNode, services: readonly string[]): Promise<Paths> {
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

/** A failed comparison does not prevent the setup. For example, 0.6.0 lists only the files of existing resources. */
async function describeSettings(
  nodes: NodePair,
  name: string,
  paths: readonly string[],
  mounts: readonly string[],
): Promise<readonly string[]> {
  if (paths.length === 0) return [];
  const compared = `The nodes will compare the settings in ${paths.join(', ')}.`;
  const found = await findDifferingFiles(nodes, paths, mounts);
  if (!found.ok)
    return [
      compared,
      `The settings could not be compared now (${found.fault}). After the setup, run crm resource diff ${name} --all.`,
    ];
  const { value: differing } = found;
  if (differing.length === 0) return [compared];
  const rest = differing.length > SHOWN_MAX ? ` and ${differing.length - SHOWN_MAX} more` : '';
  return [
    compared,
    `These files differ between the nodes already: ${differing.slice(0, SHOWN_MAX).join(', ')}${rest}. crm resource sync-files ${name} leaves them alone; to replace one, add --overwrite --only PATH.`,
  ];
}

async function findDifferingFiles(
  [one, other]: NodePair,
  paths: readonly string[],
  mounts: readonly string[],
): Promise<Paths> {
  const nodes = [
    directFileNode(one.name, one.access),
    directFileNode(other.name, other.access),
  ] as const;
  const listed = await listOnBoth(nodes, paths, mounts);
  if (!listed.ok) return listed;
  const { listings } = listed.value;
  const changes = findChanges(listings).filter(({ here, there }) =>
    [here, there].some((file) => file !== undefined && file.type !== 'd'),
  );
  const texts = await readTexts(nodes, listings, changes);
  if (!texts.ok) return texts;
  return ok(
    changes.filter((each) => !isCosmetic(each, texts.value.get(each.path))).map(({ path }) => path),
  );
}
