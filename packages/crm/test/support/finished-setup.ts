/** A pair on which the plan of a recipe has been applied. */
import { ok } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import { parseCrmObject, putCrmObject } from '@holdfast/crm-language';
import type { RecipeNode } from '#src/change/nodes.js';
import type { RecipePlan } from '#src/workloads/common/plan.js';
import { cibWith, valueOf } from './recipe-facts.js';
import { scriptedNode } from './scripted-node.js';
import type { Workload } from '#src/workloads/common/workload.js';
import { compareSetup } from '#src/recipes/differences.js';
import { answersOf, withAnyAnswers } from '#src/recipes/option-texts.js';

type Plan = Pick<RecipePlan, 'steps'>;

type Hosts = {
  /** The files whose content is not in the plan. */
  readonly files?: Readonly<Record<string, string>>;
  /** The output of every probe. */
  readonly probe?: string;
};

export function configuredBy({ steps }: Plan, before = cibWith()): XmlElement {
  return steps
    .flatMap((step) => (step.kind === 'configure' ? step.objects : []))
    .reduce((cib, object) => valueOf(putCrmObject(cib, valueOf(parseCrmObject(object)))), before);
}

/** Returns the current value of each option that differs, or undefined if the recipe finds no setup. */
export async function differencesAfter<Answers>(
  typed: Workload<Answers>,
  plan: Plan,
  options: SetupAnswers,
  hosts: Hosts = {},
): Promise<Record<string, string | null> | undefined> {
  const recipe = withAnyAnswers(typed);
  const given = answersOf(recipe, options);
  const nodes = [nodeAfter('haone', plan, hosts), nodeAfter('hatwo', plan, hosts)] as const;
  const setup = await recipe.readSetup({ nodes, cib: configuredBy(plan), answers: given, given });
  if (setup === undefined) return undefined;
  const found = valueOf(await compareSetup(recipe, setup, given));
  return Object.fromEntries(
    found.map(({ difference }) => [difference.setting, difference.current]),
  );
}

function nodeAfter(name: string, { steps }: Plan, { files = {}, probe = '' }: Hosts): RecipeNode {
  const written = steps.flatMap((step) => (step.kind === 'file' ? [step] : []));
  const node = scriptedNode(name, (words) => {
    if (words.includes('uname')) return name;
    if (!words.includes('drbdadm')) return probe;
    return written
      .find(({ path }) => path.endsWith('.res'))
      ?.content.replaceAll('address ', 'address ipv4 ');
  });
  const readFile: RecipeNode['access']['readFile'] = (path) => {
    const text = files[path] ?? written.find((each) => each.path === path)?.content;
    return Promise.resolve(ok(text === undefined ? undefined : Buffer.from(text)));
  };
  return { ...node, access: { ...node.access, readFile } };
}
