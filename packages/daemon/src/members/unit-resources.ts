/** Lists the configured resources that the host could start by itself: services, mounts and containers. */
import { resolve } from 'node:path';
import { isServiceClass } from '@holdfast/base';
import {
  clusterOption,
  type Configuration,
  configuredTimeoutMs,
  everyResource,
  hasServiceCheck,
  instanceAttributesOf,
  type LocationConstraint,
  mayResourceBeActive,
  mergeNvSets,
  metaAttributesOf,
  metaOption,
  nodeOption,
  type Primitive,
  type Resource,
  type ResourceHistory,
} from '@holdfast/cib';
import { cibSnapshot, type ControllerState } from '@holdfast/controller';
import {
  type ConfiguredDatabase,
  type ConfiguredMount,
  type ConfiguredService,
  type ContainerSelector,
  mayAddGuard,
} from '@holdfast/runners';

type Placed = {
  readonly primitive: Primitive;
  readonly top: Resource;
  /** The collections in the primitive's tree, innermost first. */
  readonly parents: readonly Resource[];
};

/** Lists all services, or only the one with the given ID. */
export function configuredServices(
  state: ControllerState,
  only?: string,
): readonly ConfiguredService[] {
  const { configuration } = state.store;
  const isPaused = clusterOption(configuration, 'maintenance-mode');
  return primitivesOf(configuration).flatMap((placed) => {
    const { primitive, top, parents } = placed;
    if (!isServiceClass(primitive.agent.class) || primitive.id !== (only ?? primitive.id))
      return [];
    const meta = metaAttributesOf(configuration, primitive, {}, parents);
    const hasCheck = hasServiceCheck(configuration, top);
    return {
      resource: primitive.id,
      agent: primitive.agent,
      isManaged: !isPaused && metaOption(meta, 'is-managed') && !metaOption(meta, 'maintenance'),
      guard: guardMode(state, placed),
      isActiveElsewhere: () => top.kind !== 'clone' && isActiveElsewhere(state, primitive.id),
      hasCheck,
      // A configuration from Pacemaker has neither setting.
      mayRecycle: hasCheck || metaOption(meta, 'failure-retry') > 0,
      recorded: recordedState(state.local.own.history, primitive.id),
      stopTimeoutMs: configuredTimeoutMs(configuration, primitive, 'stop'),
    };
  });
}

export function configuredMounts(state: ControllerState): readonly ConfiguredMount[] {
  const context = { nodeAttributes: new Map([['#uname', ownName(state)]]) };
  return primitivesOf(state.store.configuration).flatMap((placed) => {
    const { id, agent } = placed.primitive;
    if (agent.class !== 'ocf' || agent.type.toLowerCase() !== 'filesystem') return [];
    const parameters = instanceAttributesOf(placed.primitive, context, placed.parents);
    const [device = '', directory = ''] = [parameters.get('device'), parameters.get('directory')];
    if (!directory.startsWith('/')) return [];
    return { resource: id, guard: guardMode(state, placed), device, directory };
  });
}

export function configuredContainers(state: ControllerState): readonly ContainerSelector[] {
  return primitivesOf(state.store.configuration).flatMap((placed): readonly ContainerSelector[] => {
    const { id, agent } = placed.primitive;
    if (agent.class !== 'ocf' || !/^(docker|(docker-)?compose)$/.test(agent.type)) return [];
    if (!mayAddGuard(guardMode(state, placed))) return [];
    const parameters = instanceAttributesOf(placed.primitive, {}, placed.parents);
    const { name = id, project = '', dirpath = '' } = Object.fromEntries(parameters);
    if (agent.type === 'docker') return [{ kind: 'name', value: name }];
    return agent.type === 'compose'
      ? [{ kind: 'project', value: project }]
      : [{ kind: 'directory', value: resolve('/', dirpath) }];
  });
}

/** The unit of a database starts a primary, so it is guarded even if the resource runs on every node. */
export function configuredDatabases(state: ControllerState): readonly ConfiguredDatabase[] {
  return primitivesOf(state.store.configuration).flatMap((placed) => {
    const { primitive, parents } = placed;
    const { id: resource, agent } = primitive;
    if (!agent.type.startsWith('pgsql')) return [];
    const parameters = Object.fromEntries(instanceAttributesOf(primitive, {}, parents));
    return { resource, agent, parameters, guard: guardMode(state, { ...placed, top: primitive }) };
  });
}

function primitivesOf({ resources }: Configuration): readonly Placed[] {
  return resources.flatMap((top) => {
    const tree = [...everyResource([top])];
    const parents = tree.filter(({ kind }) => kind !== 'primitive').reverse();
    return tree.flatMap((each) =>
      each.kind === 'primitive' ? { primitive: each, top, parents } : [],
    );
  });
}

function guardMode(state: ControllerState, placed: Placed): ConfiguredService['guard'] {
  const { configuration } = state.store;
  const meta = metaAttributesOf(configuration, placed.primitive, {}, placed.parents);
  if (mayRunEverywhere(state, placed.top) || isNotProbedHere(state, placed)) return 'none';
  if (!metaOption(meta, 'is-managed')) return 'unmanaged';
  const node = configuration.nodes.find(({ name }) => name === ownName(state));
  const isInMaintenance =
    clusterOption(configuration, 'maintenance-mode') ||
    metaOption(meta, 'maintenance') ||
    nodeOption(mergeNvSets(node?.attributes ?? []), 'maintenance');
  return isInMaintenance ? 'lifted' : 'enforced';
}

/** A guard would prevent no second owner, and would keep a service such as SSH from starting without a quorum. */
function mayRunEverywhere({ store, config }: ControllerState, top: Resource): boolean {
  if (top.kind !== 'clone') return top.kind === 'bundle';
  return !(Number(metaAttributesOf(store.configuration, top).get('clone-max')) < config.names.size);
}

/** A node that is not probed may run a service of its own under the same name. */
function isNotProbedHere(state: ControllerState, { primitive, parents }: Placed): boolean {
  if (recordedState(state.local.own.history, primitive.id) !== 'unknown') return false;
  const ids = [primitive, ...parents].map(({ id }) => id);
  const locations = state.store.configuration.constraints
    .filter((each) => each.kind === 'location')
    .filter((each) => each.discovery !== 'always' && mayApplyTo(each, ids));
  const self = ownName(state);
  const exclusive = locations.filter(({ discovery }) => discovery === 'exclusive');
  return (
    locations.some(({ discovery, node = self }) => discovery === 'never' && node === self) ||
    (exclusive.length > 0 && exclusive.every(({ node }) => node !== self))
  );
}

function mayApplyTo({ what }: LocationConstraint, ids: readonly string[]): boolean {
  if (what.kind === 'pattern') return true;
  const named = what.kind === 'resource' ? [what.id] : what.sets.flatMap((set) => set.resources);
  return named.some((id) => ids.includes(id));
}

function isActiveElsewhere(state: ControllerState, id: string): boolean {
  return cibSnapshot(state).status.nodes.some(
    ({ name, history }) => name !== ownName(state) && recordedState(history, id) === 'active',
  );
}

function ownName({ config }: ControllerState): string {
  return config.names.get(config.self) ?? '';
}

function recordedState(
  history: readonly ResourceHistory[],
  id: string,
): ConfiguredService['recorded'] {
  const own = history.filter(({ resource }) => resource === id || resource.startsWith(`${id}:`));
  if (own.length === 0) return 'unknown';
  return own.some(mayResourceBeActive) ? 'active' : 'stopped';
}
