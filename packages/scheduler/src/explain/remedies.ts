/** The commands that an explanation can suggest, each with its CIB changes so that it can be tested first. */
import { deleteConstraintsCommand } from '@holdfast/cib';
import { type Cluster, type ClusterResource, primitivesOf, topAncestorOf } from '@holdfast/status';
import type { CauseRemedy } from './cause.ts';

const INFINITE = 1_000_000;

/** Suggests a cleanup on `node`, or on all nodes if `node` is omitted. */
export function cleanupRemedy(resource: ClusterResource, node?: string): CauseRemedy {
  // The crm shell accepts only configured resources.
  if (resource.isRemoved || resource.isInternal) {
    const all = { kind: 'cleanup', node: undefined, of: undefined } as const;
    return { remedy: 'crm resource cleanup', remedyChanges: [all] };
  }
  const names = new Set(primitivesOf(resource).map(({ xmlId }) => xmlId));
  return {
    remedy: `crm resource cleanup ${resource.xmlId}${node === undefined ? '' : ` ${node}`}`,
    remedyChanges: [...names].map((of) => ({ kind: 'cleanup', node, of })),
  };
}

/** Suggests the deletion of a constraint, unless it protects data. */
export function deleteRemedy({ cib }: Cluster, id: string): CauseRemedy {
  return { remedy: deleteConstraintsCommand(cib.configuration, [id]) };
}

export function moveRemedy(moved: ClusterResource, node: string): CauseRemedy {
  const { xmlId: resource } = wholeOf(moved);
  return {
    remedy: `crm resource move ${resource} ${node}`,
    remedyChanges: [
      { kind: 'constraint', id: `cli-ban-${resource}-on-${node}` },
      { kind: 'location', id: `cli-prefer-${resource}`, resource, node, score: INFINITE },
    ],
  };
}

export function banRemedy({ xmlId: resource }: ClusterResource, node: string): CauseRemedy {
  const id = `cli-ban-${resource}-on-${node}`;
  return {
    remedy: `crm resource ban ${resource} ${node}`,
    remedyChanges: [
      { kind: 'constraint', id: `cli-prefer-${resource}` },
      { kind: 'location', id, resource, node, score: -INFINITE },
    ],
  };
}

/** Suggests a location constraint that allows the resource on the node in an opt-in cluster. */
export function allowRemedy(resource: string, node: string): CauseRemedy {
  const id = `${resource}-on-${node}`;
  return {
    remedy: `crm configure location ${id} ${resource} 0: ${node}`,
    remedyChanges: [{ kind: 'location', id, resource, node, score: 0 }],
  };
}

const VERBS: Readonly<Record<string, (owner: string) => string>> = {
  'target-role': (owner) => `start ${owner}`,
  'is-managed': (owner) => `manage ${owner}`,
  maintenance: (owner) => `maintenance ${owner} off`,
};

/** Suggests a command that sets a meta-attribute of a resource. */
export function optionRemedy(resource: ClusterResource, name: string, value: string): CauseRemedy {
  const { xmlId: owner, primitive, parent } = resource;
  // The shorthand commands set the attribute on the clone, but the primitive's template would override that value.
  const isFromTemplate = primitive?.template !== undefined && parent?.variant === 'clone';
  const verb = isFromTemplate ? undefined : VERBS[name];
  return {
    remedy: `crm resource ${verb?.(owner) ?? `meta ${owner} set ${name} ${value}`}`,
    remedyChanges: [{ kind: verb === undefined ? 'option' : 'whole-option', owner, name, value }],
  };
}

/** Returns the top-level resource that an administrator would name. For a part of a bundle, this is the bundle. */
export function wholeOf(resource: ClusterResource): ClusterResource {
  const top = topAncestorOf(resource);
  return top.parent ?? top;
}
