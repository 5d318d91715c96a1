/** Finds the resources that a move stops and starts although they have `allow-migrate=true`. */
import { listOf } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import { everyResource } from '../model/every-resource.ts';
import { parseBoolean } from '../model/literals.ts';
import type { Configuration, Primitive, Resource } from '../model/model.ts';
import { instanceAttributesOf, metaAttributesOf } from '../options/merged-attributes.ts';
import { dependenciesOf, promotionOf } from './dependencies.ts';

type Part = {
  readonly primitive: Primitive;
  readonly top: Resource;
  readonly meta: ReadonlyMap<string, string>;
};

type Dependencies = (part: Part) => ReturnType<typeof dependenciesOf>;

export function verifyMigration(configuration: Configuration): readonly CibFault[] {
  return [...migrationObstacles(configuration)].map(([element, reason]) => ({
    ...{ element, attribute: 'allow-migrate', value: 'true' },
    severity: 'warning',
    what: `a move stops and starts ${element}, because ${reason}`,
  }));
}

/** Returns the reason and its fix, by the ID of the primitive. */
export function migrationObstacles(configuration: Configuration): ReadonlyMap<string, string> {
  const parts = configuration.resources.flatMap((top) => partsOf(configuration, top));
  const constraints = configuration.constraints.filter(
    (each) =>
      each.kind !== 'order' || (each.orderKind === 'Mandatory' && each.symmetrical !== false),
  );
  const known = new Map<Part, ReturnType<Dependencies>>();
  const dependencies: Dependencies = (part) => {
    const found =
      known.get(part) ?? dependenciesOf({ ...configuration, constraints }, part.primitive.id);
    known.set(part, found);
    return found;
  };
  return new Map(
    parts.filter(migrates).flatMap((part) => {
      const reason = obstacleOf(part, parts, dependencies);
      return reason === undefined ? [] : [[part.primitive.id, reason]];
    }),
  );
}

function partsOf(configuration: Configuration, top: Resource): readonly Part[] {
  const tree = [...everyResource([top])];
  const parents = tree.filter(({ kind }) => kind !== 'primitive').reverse();
  return tree
    .filter((each) => each.kind === 'primitive')
    .map((primitive) => ({
      primitive,
      top,
      meta: metaAttributesOf(configuration, primitive, {}, parents),
    }));
}

function isSingle({ top }: Part): boolean {
  return top.kind === 'primitive' || top.kind === 'group';
}

function migrates(part: Part): boolean {
  return isSingle(part) && parseBoolean(part.meta.get('allow-migrate') ?? '') === true;
}

function obstacleOf(
  part: Part,
  parts: readonly Part[],
  dependencies: Dependencies,
): string | undefined {
  const { colocation, order } = dependencies(part);
  const needs = (step: string): boolean => colocation.has(step) && order.has(step);
  const cold = parts.filter((each) => isSingle(each) && !migrates(each));
  const isUnordered = (each: Part): boolean =>
    each.top === part.top && parseBoolean(part.meta.get('ordered') ?? '') === false;
  const beneath = cold.filter((each) => needs(each.primitive.id) && !isUnordered(each));
  if (beneath.length > 0)
    return `it depends on ${namesOf(beneath)}, which cannot migrate; use storage and services that are active on both nodes, or set allow-migrate=false`;
  return parts
    .filter(({ primitive }) => needs(promotionOf(primitive.id)))
    .map((base) => {
      const step = promotionOf(base.primitive.id);
      return promotionObstacle(
        base,
        cold.filter((each) => dependencies(each).order.has(step)),
      );
    })
    .find((reason) => reason !== undefined);
}

function promotionObstacle(
  { primitive, top, meta }: Part,
  beside: readonly Part[],
): string | undefined {
  const { id, agent } = primitive;
  if (Number(meta.get('promoted-max') ?? meta.get('master-max')) > 1) return undefined;
  const parameters = instanceAttributesOf(primitive, {}, [top]);
  const problem = `${top.id} is promoted on one node at a time`;
  if (!parameters.has('drbd_resource')) return `${problem}; set allow-migrate=false`;
  const isAllowed =
    agent.provider === 'holdfast' && parseBoolean(parameters.get('allow_migration') ?? '') === true;
  if (!isAllowed)
    return `${problem}; for live migration on DRBD, use crm setup vm, which configures ocf:holdfast:volume with allow_migration=true`;
  if (parseBoolean(meta.get('notify') ?? '') !== true)
    return `${id} needs notifications; run crm resource meta ${top.id} set notify true`;
  return beside.length === 0
    ? undefined
    : `${top.id} is also needed by ${namesOf(beside)}, which cannot migrate; remove that dependency, or set allow-migrate=false`;
}

function namesOf(parts: readonly Part[]): string {
  return listOf(parts.map(({ primitive }) => primitive.id));
}
