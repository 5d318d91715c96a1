/** Finds the settings in which a service from an earlier `crm setup` differs from a new one. */
import { CHECK_KINDS, checkKindOf, parseCheck, SECRET_IN_FILE } from '@holdfast/base';
import { configuredTimeoutMs } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterResource,
  instanceParameters,
  isFilesystem,
  isProgram,
  listSetups,
  primitivesOf,
  replicatedResources,
  START_TIME_MS,
  topAncestorOf,
  withNeededResources,
} from '@holdfast/status';

export type RecipeUpdate = {
  readonly service: string;
  /** For the update of an order, the top-level resource that the service starts after. */
  readonly companion?: string;
  readonly text: string;
  /** The crm commands that make the change. Each leaves a working configuration, and can be repeated. */
  readonly commands: readonly (readonly string[])[];
};

/** No recipe has set a shorter start timeout, so one that is shorter is the user's choice. */
const RECIPE_START_MS_MIN = 60_000;

/** The orders come first, so that the restart for another update does not spread. */
export function recipeUpdates(cluster: Cluster): readonly RecipeUpdate[] {
  // The datastore of the Kubernetes recipe has settings of its own.
  const setups = listSetups(cluster.cib.configuration).filter(({ kind }) => kind === 'service');
  const programOf = new Map(setups.map(({ name, program }) => [name, program]));
  const updates = cluster.resources.flatMap(({ xmlId: service, children }) => {
    const last = children.find(({ xmlId }) => xmlId === programOf.get(service));
    if (last === undefined) return [];
    const programs = children.filter((each) => isProgram(each) && each.xmlId.startsWith(service));
    return [
      ...programs.flatMap((each) => startUpdate(cluster, each)),
      ...checkUpdate(cluster, last),
      ...orderUpdate(cluster, service),
    ].map((update) => ({ ...update, service }));
  });
  return [...updates, ...databaseUpdates(cluster)].sort(
    (a, b) => Number('companion' in b) - Number('companion' in a),
  );
}

/** The old order must become asymmetrical first, because the two would otherwise form a loop. */
function databaseUpdates(cluster: Cluster): readonly RecipeUpdate[] {
  const ids = new Set(cluster.cib.configuration.constraints.map(({ id }) => id));
  return replicatedResources(cluster).flatMap(({ id, clone, volume }) => {
    const address = `${id}-address`;
    const [promotion, demotion] = [`${address}-after-promotion`, `${address}-after-demotion`];
    if (volume !== undefined || !ids.has(promotion) || ids.has(demotion)) return [];
    const order = ['Optional:', `${clone.xmlId}:demote`, `${address}:stop`, 'symmetrical=false'];
    return {
      service: id,
      companion: clone.xmlId,
      text: `keep ${address} until ${id} has closed its clients' connections in a switchover`,
      commands: [
        ['configure', 'set', `${promotion}.symmetrical`, 'false'],
        ['configure', 'order', demotion, ...order],
      ],
    };
  });
}

/**
 * Returns the orders that make a service start after its companion. A restart of the companion's programs must not
 * restart the service, so only their filesystems are mandatory.
 */
export function companionOrders(
  cluster: Cluster,
  companion: ClusterResource,
): readonly { readonly first: string; readonly kind: 'Mandatory' | 'Optional' }[] {
  const parts = primitivesOf(companion);
  if (!parts.some(isProgram)) return [{ first: companion.xmlId, kind: 'Mandatory' }];
  const filesystems = withNeededResources(cluster, parts).filter(
    (part) => isFilesystem(part) && topAncestorOf(part).variant !== 'clone',
  );
  return [
    ...filesystems.map(({ xmlId }) => ({ first: xmlId, kind: 'Mandatory' as const })),
    { first: companion.xmlId, kind: 'Optional' },
  ];
}

type Update = Omit<RecipeUpdate, 'service'>;

function startUpdate({ cib }: Cluster, { xmlId, primitive }: ClusterResource): readonly Update[] {
  if (primitive?.operations.some(({ name }) => name === 'start') !== true) return [];
  const timeoutMs = configuredTimeoutMs(cib.configuration, primitive, 'start') ?? Infinity;
  if (timeoutMs < RECIPE_START_MS_MIN || timeoutMs >= START_TIME_MS) return [];
  const seconds = START_TIME_MS / 1000;
  return [
    {
      text: `give ${xmlId} ${seconds} s to start, instead of ${timeoutMs / 1000} s`,
      commands: [['configure', 'set', `${xmlId}.start.timeout`, `${seconds}s`]],
    },
  ];
}

function checkUpdate(cluster: Cluster, resource: ClusterResource): readonly Update[] {
  const { xmlId, agent, meta } = resource;
  if (agent?.provider !== 'holdfast' || agent.type !== 'service') return [];
  const check = movableCheck(instanceParameters(cluster, resource, undefined));
  if (check === undefined || (meta.get('service-check') ?? check) !== check) return [];
  return [
    {
      text: `let the cluster run the check of ${xmlId} instead of its agent, which restarts ${xmlId} once`,
      commands: [
        ['resource', 'meta', xmlId, 'set', 'service-check', check],
        ['resource', 'param', xmlId, 'delete', `monitor_${checkKindOf(check)}`],
      ],
    },
  ];
}

/** Returns the agent's health check if it is the only one, and would mean the same as a service check. */
function movableCheck(parameters: ReadonlyMap<string, string>): string | undefined {
  const [kind, other] = CHECK_KINDS.filter((each) => parameters.has(`monitor_${each}`));
  const check = parameters.get(`monitor_${kind ?? ''}`) ?? '';
  const isMovable =
    other === undefined &&
    check !== SECRET_IN_FILE &&
    checkKindOf(check) === kind &&
    parseCheck(check).ok &&
    (kind !== 'command' || !parameters.has('env'));
  return isMovable ? check : undefined;
}

function orderUpdate(cluster: Cluster, service: string): readonly Update[] {
  const { constraints } = cluster.cib.configuration;
  const has = (id: string): boolean => constraints.some((each) => each.id === id);
  return constraints.flatMap((each) => {
    if (each.kind !== 'order' || each.what.kind !== 'pair' || each.orderKind !== 'Mandatory')
      return [];
    const { first } = each.what;
    const companion = cluster.byId.get(first);
    const isOfRecipe = each.id === `${service}-after-${first}` && has(`${service}-with-${first}`);
    if (!isOfRecipe || companion === undefined || companion.variant === 'clone') return [];
    const orders = companionOrders(cluster, companion);
    if (orders.at(-1)?.kind === 'Mandatory') return [];
    const added = orders
      .map(({ first: id }) => [`${service}-after-${id}`, id] as const)
      .filter(([id]) => !has(id))
      .map(([id, needed]) => [
        'configure',
        'order',
        id,
        'Mandatory:',
        `${needed}:start`,
        `${service}:start`,
      ]);
    return {
      companion: topAncestorOf(companion).xmlId,
      text: `keep ${service} running when ${first} is restarted`,
      commands: [...added, ['configure', 'set', `${each.id}.kind`, 'Optional']],
    };
  });
}
