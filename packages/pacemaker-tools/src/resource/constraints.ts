/** `--constraints` and `--stack`: show a resource's location and colocation constraints. */
import { formatScore } from '@holdfast/base';
import type { ColocationConstraint, Configuration } from '@holdfast/cib';
import type { ToolResult, ToolSteps } from '../call.ts';
import { toolSuccess } from '../tool.ts';
import { readCrmResourceInstances } from './read.ts';
import type { CrmResourceCall, CrmResourceVerb } from './verb.ts';

export const crmResourceConstraints: CrmResourceVerb = (resourceCall) =>
  showConstraints(resourceCall, resourceCall.options.has('recursive'));

export const crmResourceStack: CrmResourceVerb = (resourceCall) =>
  showConstraints(resourceCall, true);

function* showConstraints(resourceCall: CrmResourceCall, isDeep: boolean): ToolSteps<ToolResult> {
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok) return found.fault;
  const { read, instances, name } = found.value;
  let resource = instances[0];
  // For a member of a collection, show the constraints of the outermost collection, since a collection and its members
  // move together.
  while (resource?.parent !== undefined) resource = resource.parent;
  const id = resource?.xmlId ?? name;
  const tree = { ...read.cib, isDeep };
  const lines = [
    ...locationLines(tree, id),
    ...colocationLines(tree, { id, side: 'dependent', above: [id] }),
    ...colocationLines(tree, { id, side: 'primary', above: [id] }),
  ];
  return toolSuccess(lines.map((line) => `${line}\n`).join(''));
}

type Tree = { readonly configuration: Configuration; readonly isDeep: boolean };

/** Lists the location constraints in reverse order, as Pacemaker does. */
function locationLines({ configuration }: Tree, id: string): readonly string[] {
  const lines = configuration.constraints.flatMap((each): string[] => {
    if (each.kind !== 'location' || each.node === undefined || each.score === undefined) return [];
    const isMeant = each.what.kind === 'resource' && each.what.id === id;
    const details = `score=${formatScore(each.score)}, id=${each.id}, rsc=${id}`;
    return isMeant ? [`  * Node ${each.node} (${details})`] : [];
  });
  return lines.length === 0 ? [] : ['Locations:', ...lines.reverse()];
}

/**
 * A branch of the colocation tree. `side` is the role of the partners in the colocation, and `above` lists the
 * ancestors in the tree.
 */
type Branch = {
  readonly id: string;
  readonly side: 'dependent' | 'primary';
  readonly above: readonly string[];
};

function colocationLines(tree: Tree, { id, side, above }: Branch): readonly string[] {
  const lines = tree.configuration.constraints
    .flatMap((each) => (each.kind === 'colocation' ? partnerOf(each, { id, side }) : []))
    .reverse()
    .flatMap(({ partner, details }) => {
      const isCircle = above.includes(partner);
      const further =
        tree.isDeep && !isCircle
          ? colocationLines(tree, { id: partner, side, above: [...above, partner] })
          : [];
      const inner = [...locationLines(tree, partner), ...further];
      return [`  * ${partner} (${details})`, ...listed(inner)];
    });
  const title =
    side === 'dependent' ? `Resources colocated with ${id}:` : `Resources ${id} is colocated with:`;
  return lines.length === 0 ? [] : [title, ...lines];
}

/** Indents a nested list and adds a bullet to its titles. */
function listed(lines: readonly string[]): readonly string[] {
  return lines.map((line) => (line.startsWith(' ') ? `    ${line}` : `    * ${line}`));
}

function partnerOf(
  { id: constraint, score, what }: ColocationConstraint,
  { id, side }: Pick<Branch, 'id' | 'side'>,
): readonly { readonly partner: string; readonly details: string }[] {
  if (what.kind !== 'pair') return [];
  const [own, partner] =
    side === 'dependent' ? [what.primary, what.dependent] : [what.dependent, what.primary];
  const details = `score=${formatScore(score)}, id=${constraint}`;
  return own === id ? [{ partner, details }] : [];
}
