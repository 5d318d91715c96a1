/** Renders resources as XML: each primitive with its state, nested in its group, clone or bundle. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import {
  resourceStatusAgent,
  type BundleReplica,
  type ClusterNode,
  type ClusterResource,
  isResourceActive,
  isSeenActive,
  pendingOperationStatusText,
  primitiveName,
  resourceStatusTargetRole,
  resourceStatusRoleText,
  shownStatusResourcesOn,
} from '@holdfast/status';

type Choice = { readonly isInactiveShown: boolean };

export function crmMonResourceElements(
  resources: readonly ClusterResource[],
  choice: Choice,
): readonly XmlElement[] {
  return resources
    .filter(
      (resource) => isResourceActive(resource) || (choice.isInactiveShown && !resource.isRemoved),
    )
    .map((resource) => resourceElement(resource, choice));
}

/** Returns the resource elements that are listed under a node. */
export function crmMonNodeResourceElements(node: ClusterNode): readonly XmlElement[] {
  return shownStatusResourcesOn(node).map(primitiveElement);
}

/** Returns the elements for a collection's children, including leftover surplus instances. */
function partElements({ children }: ClusterResource, choice: Choice): readonly XmlElement[] {
  return children
    .filter((part) => choice.isInactiveShown || isResourceActive(part))
    .map((part) => resourceElement(part, choice));
}

function resourceElement(resource: ClusterResource, choice: Choice): XmlElement {
  const { id, variant } = resource;
  const managed = String(resource.isManaged);
  const disabled = String(resourceStatusTargetRole(resource) === 'Stopped');
  switch (variant) {
    case 'primitive':
      return primitiveElement(resource);
    case 'group': {
      const { configured, children } = resource;
      const members = String((configured?.kind === 'group' ? configured.members : children).length);
      const attributes = { id, number_resources: members, managed, disabled };
      return newXmlElement('group', attributes, partElements(resource, choice));
    }
    case 'clone': {
      const attributes = {
        id,
        multi_state: String(resource.isPromotable),
        unique: String(resource.isUnique),
        managed,
        disabled,
        failed: String(resource.isFailed),
        failure_ignored: String(resource.isFailureIgnored),
        ...targetRole(resource.meta.has('target-role') ? resource : onlyPrimitive(resource)),
      };
      return newXmlElement('clone', attributes, partElements(resource, choice));
    }
    case 'bundle':
      return bundleElement(resource);
  }
}

/** Returns a clone's primitive, whose target role also applies to the clone. */
function onlyPrimitive({ children: [first] }: ClusterResource): ClusterResource | undefined {
  return first?.variant === 'primitive' ? first : undefined;
}

function bundleElement(bundle: ClusterResource): XmlElement {
  const { id, configured, replicas } = bundle;
  const container = configured?.kind === 'bundle' ? configured.container : {};
  const attributes = {
    id,
    type: configured?.kind === 'bundle' ? configured.engine : '',
    image: container['image'] ?? '',
    unique: String(bundle.isUnique),
    managed: String(bundle.isManaged),
    failed: String(bundle.isFailed),
  };
  return newXmlElement('bundle', attributes, replicas.map(replicaElement));
}

function replicaElement({ number, ip, inner, container, connection }: BundleReplica): XmlElement {
  const parts = [ip, inner, container, connection].filter((part) => part !== undefined);
  return newXmlElement('replica', { id: String(number) }, parts.map(primitiveElement));
}

function primitiveElement(resource: ClusterResource): XmlElement {
  const { active, lockedTo } = resource;
  const pending = pendingWord(resource);
  const attributes = {
    id: primitiveName(resource),
    resource_agent: resourceStatusAgent(resource),
    role: resourceStatusRoleText(resource),
    ...targetRole(resource),
    active: String(isSeenActive(resource)),
    orphaned: String(resource.isRemoved),
    blocked: String(resource.isBlocked),
    managed: String(resource.isManaged),
    failed: String(resource.isFailed),
    failure_ignored: String(resource.isFailureIgnored),
    nodes_running_on: String(active.length),
    ...(lockedTo === undefined ? {} : { locked_to: lockedTo.name }),
    ...(pending === undefined ? {} : { pending }),
  };
  const nodes = active.map(({ name, id, isOnline }) =>
    newXmlElement('node', { name, id, cached: String(isOnline) }),
  );
  return newXmlElement('resource', attributes, nodes);
}

function pendingWord(resource: ClusterResource): string | undefined {
  const { pending } = resource;
  const isMonitoring = pending?.task === 'monitor' && pending.intervalMs > 0;
  return isMonitoring ? 'Monitoring' : pendingOperationStatusText(resource);
}

function targetRole(resource: ClusterResource | undefined): Readonly<Record<string, string>> {
  const role = resource?.meta.get('target-role');
  return role === undefined ? {} : { target_role: role };
}
