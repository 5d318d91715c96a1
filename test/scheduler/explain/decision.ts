/** Schedules a cluster without explanations, and exposes the result and the scores on which it is based. */
import { assert } from '@holdfast/base';
import { readCibElement } from '@holdfast/cib';
import { scheduleTimeOf, simulateWhatIf, type WhatIfResult } from '@holdfast/scheduler';
import {
  type ClusterResource,
  everyResourcePart,
  hasAvailableNodeStatus,
  topAncestorOf,
} from '@holdfast/status';
import { tighten, type Tree } from '../tree.ts';

/** Removes the instance number, so that `db:0` becomes `db`. */
export function withoutInstance(resource: string): string {
  return resource.replace(/:\d+$/, '');
}

/** The decision for a primitive or for one of its instances. */
export type DecidedPart = {
  readonly id: string;
  readonly isManaged: boolean;
  readonly now: readonly string[];
  readonly next: readonly string[];
  readonly isPromoted: boolean;
  /** The resource must stop on some node, but the stop cannot be executed. */
  readonly isStuck: boolean;
};

export type Decision = {
  /** The resources that can be explained: all configured ones and all orphans. */
  readonly resources: readonly string[];
  readonly nodes: readonly string[];
  /** Returns the parts of a resource. `db` selects all its instances, and `db:0` a single one. */
  readonly partsOf: (resource: string) => readonly DecidedPart[];
  /** Returns the nodes on which the resource, or any of its instances or parts, will run. */
  readonly placesOf: (resource: string) => readonly string[];
  readonly hasInstances: (resource: string) => boolean;
  /** Returns the resource's score on the node, or undefined if the node is not a candidate. */
  readonly scoreOn: (resource: string, node: string) => number | undefined;
  /** Returns the highest promotion score of any instance on the node. */
  readonly promotionScoreOn: (clone: string, node: string) => number | undefined;
  readonly isUsable: (node: string) => boolean;
  /** Returns the fencing action, `reboot` or `off`, or undefined if the node is not fenced. */
  readonly fenceOf: (node: string) => string | undefined;
  /** Returns the transition graph as `crm simulate --save-dotfile` writes it. */
  readonly dot: () => string;
};

type Calculation = WhatIfResult['calculation'];

export function simulated(root: Tree, explain: boolean): WhatIfResult {
  const { cib } = readCibElement(tighten(root));
  const time = scheduleTimeOf(cib, undefined);
  assert(time !== undefined, 'no date was given');
  const result = simulateWhatIf({ cib, now: time.now, explain });
  assert(result.ok, 'nothing was injected');
  return result.value;
}

export function decide(root: Tree): Decision {
  const { calculation, scores, dot } = simulated(root, false);
  const { cluster, work } = calculation;
  const parts = everyResourcePart(cluster.resources);
  const named = (name: string) => parts.filter(({ id, xmlId }) => id === name || xmlId === name);
  const node = (name: string) => cluster.nodeByName.get(name.toLowerCase());
  const decided = decidedParts(calculation);
  const partsOf = (name: string) =>
    primitivesBelow(named(name)).flatMap((part) => decided.get(part) ?? []);
  return {
    resources: cluster.resources.map(({ id }) => id),
    nodes: cluster.nodes.map(({ name }) => name),
    partsOf,
    placesOf: (resource) => [...new Set(partsOf(resource).flatMap(({ next }) => next))].sort(),
    hasInstances: (resource) => /^(clone|bundle)$/.test(named(resource)[0]?.variant ?? ''),
    scoreOn: (resource, name) => {
      const [found] = named(resource);
      if (found?.variant === 'clone' || found?.variant === 'bundle')
        return collectiveScores(scores()).get(`${found.id} ${name}`);
      // A group is placed with its first member.
      const deciding = found?.variant === 'group' ? (found.children[0] ?? found) : found;
      return deciding?.allowed.get(node(name)?.id ?? '')?.score;
    },
    promotionScoreOn: (clone, name) => {
      const promotions = promotionScores(scores());
      const instances = named(clone).flatMap(({ children }) => children);
      const found = instances.flatMap(({ id }) => promotions.get(`${id} ${name}`) ?? []);
      return found.length === 0 ? undefined : Math.max(...found);
    },
    isUsable: (name) => {
      const found = node(name);
      return found !== undefined && hasAvailableNodeStatus(found);
    },
    fenceOf: (name) =>
      work.actions
        .find(
          (each) =>
            each.task === 'stonith' &&
            !each.isOptional &&
            each.node?.name === name &&
            each.meta.get('stonith_action') !== 'on',
        )
        ?.meta.get('stonith_action'),
    dot,
  };
}

function primitivesBelow(resources: readonly ClusterResource[]): readonly ClusterResource[] {
  return everyResourcePart(resources).filter(({ variant }) => variant === 'primitive');
}

/**
 * Returns the decision for each primitive. It will run on the nodes where it is active and not stopped, and on those
 * where it is started.
 */
function decidedParts({ cluster, work }: Calculation): ReadonlyMap<ClusterResource, DecidedPart> {
  const actions = work.actions.filter(({ task }) => /^(start|stop|promote|demote)$/.test(task));
  return new Map(
    primitivesBelow(cluster.resources).map((part) => {
      const own = actions.filter(({ resource }) => resource === part);
      const nodesOf = (task: string, isDone = true): readonly string[] =>
        own
          .filter((each) => each.task === task && (isDone ? each.isGraphed : !each.isOptional))
          .flatMap(({ node }) => node?.name ?? []);
      const now = part.active.map(({ name }) => name);
      const stays = now.filter((name) => !nodesOf('stop').includes(name));
      const next = [...new Set([...stays, ...nodesOf('start')])];
      const staysPromoted =
        part.role === 'Promoted' &&
        topAncestorOf(part).isPromotable &&
        nodesOf('demote').length === 0;
      const isPromoted = next.length > 0 && (staysPromoted || nodesOf('promote').length > 0);
      const isStuck = part.isManaged && stays.some((name) => nodesOf('stop', false).includes(name));
      return [part, { id: part.id, isManaged: part.isManaged, now, next, isPromoted, isStuck }];
    }),
  );
}

/**
 * Returns the scores of clones and bundles as printed before their instances are assigned, keyed by resource and
 * node.
 */
function collectiveScores(text: string): ReadonlyMap<string, number> {
  const lines = text.matchAll(
    /^pcmk__(?:clone|bundle)_assign: (\S+) allocation score on (\S+): (\S+)$/gm,
  );
  return new Map(
    [...lines].map(([, id = '', name = '', score = '']) => [`${id} ${name}`, scoreOf(score)]),
  );
}

function promotionScores(text: string): ReadonlyMap<string, number> {
  const lines = text.matchAll(/^(\S+) promotion score on (\S+): (\S+)$/gm);
  return new Map(
    [...lines].map(([, id = '', name = '', score = '']) => [`${id} ${name}`, scoreOf(score)]),
  );
}

export const INFINITE = 1_000_000;

export function scoreOf(text: string): number {
  if (text.endsWith('INFINITY')) return text.startsWith('-') ? -INFINITE : INFINITE;
  return Number(text);
}
