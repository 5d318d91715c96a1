/** Recognizes the resources of the recipes by their IDs and agents, because a finished setup leaves no record. */
import type { Configuration, Resource } from '@holdfast/cib';

export type Setup = {
  readonly name: string;
  /** `etcd` is the datastore of a Kubernetes setup whose other resources do not exist yet. */
  readonly kind: 'kubernetes' | 'postgres' | 'etcd' | 'service';
  /** The top-level resources. Each comes before those that it depends on. */
  readonly resources: readonly Resource[];
  /** The IDs of these resources. Each group or clone precedes its members. */
  readonly ids: readonly string[];
  /** The top-level resource that provides the service. A volume alone has none. */
  readonly main: Resource | undefined;
  /** The ID of the unit, command or Compose project that has the check. */
  readonly program: string | undefined;
  /** The IDs of the floating addresses that the recipe has created. */
  readonly addresses: readonly string[];
};

type TopLevel = ReadonlyMap<string, Resource>;

export function listSetups({ resources }: Pick<Configuration, 'resources'>): readonly Setup[] {
  const top = new Map(resources.map((each) => [each.id, each]));
  const names = [...new Set(resources.flatMap(({ id }) => [id, id.replace(/-\w+$/, '')]))];
  const claimed = new Set<Resource>();
  return [kubernetesSetup, postgresSetup, hotStandbySetup, serviceSetup]
    .flatMap((recognize) => names.flatMap((name) => recognize(top, name) ?? []))
    .filter((setup) => {
      // The datastore of Kubernetes looks like a setup of its own.
      const isOwn = setup.resources.every((each) => !claimed.has(each));
      for (const each of setup.resources) claimed.add(each);
      return isOwn;
    });
}

/** A guest also counts as a service. */
function serviceSetup(top: TopLevel, name: string): Setup | undefined {
  const named = top.get(name);
  const member = (suffix: string): string | undefined =>
    named?.kind === 'group'
      ? named.members.find(({ id }) => id === `${name}-${suffix}`)?.id
      : undefined;
  const program = member('service');
  const volume = withAgent(top, `${name}-volumes`, 'volume');
  const guest = volume && withAgent(top, name, 'vm');
  const main = (program ?? member('filesystem')) === undefined ? guest : named;
  const kind = name.endsWith('-etcd') ? 'etcd' : 'service';
  return (main ?? volume) && setupOf({ name, kind, main, program }, [main, volume]);
}

function hotStandbySetup(top: TopLevel, name: string): Setup | undefined {
  const main = top.get(`${name}-clone`);
  const program = `${name}-service`;
  return main?.kind === 'clone' &&
    main.child.id === `${name}-programs` &&
    idsOf(main).includes(program)
    ? setupOf({ name, kind: 'service', main, program }, [addressesOf(top, name), main])
    : undefined;
}

/** Returns true if the programs of the setup run on every node. */
export function isHotStandbySetup({ kind, main }: Setup): boolean {
  return kind === 'service' && main?.kind === 'clone';
}

/** Several addresses outside the group of a service form a group of their own. */
function addressesOf(top: TopLevel, name: string): Resource | undefined {
  return withAgent(top, `${name}-address`, 'address') ?? top.get(`${name}-addresses`);
}

function postgresSetup(top: TopLevel, name: string): Setup | undefined {
  const main = withAgent(top, `${name}-clone`, 'postgres');
  return (
    main &&
    setupOf({ name, kind: 'postgres', main, program: undefined }, [addressesOf(top, name), main])
  );
}

function kubernetesSetup(top: TopLevel, name: string): Setup | undefined {
  const main = withAgent(top, `${name}-nodes`, 'kubernetes');
  return (
    main &&
    setupOf({ name, kind: 'kubernetes', main, program: undefined }, [
      addressesOf(top, name),
      main,
      withAgent(top, `${name}-kines`, 'kine'),
      ...(postgresSetup(top, `${name}-db`)?.resources ?? []),
      ...(serviceSetup(top, `${name}-etcd`)?.resources ?? []),
    ])
  );
}

function setupOf(
  setup: Omit<Setup, 'resources' | 'ids' | 'addresses'>,
  parts: readonly (Resource | undefined)[],
): Setup {
  const resources = parts.filter((each) => each !== undefined);
  const ids = resources.flatMap(idsOf);
  const addresses = ids.filter((id) => id.replace(/-\d+$/, '') === `${setup.name}-address`);
  return { ...setup, resources, ids, addresses };
}

function idsOf(resource: Resource): readonly string[] {
  if (resource.kind === 'group') return [resource.id, ...resource.members.flatMap(idsOf)];
  return [resource.id, ...(resource.kind === 'clone' ? idsOf(resource.child) : [])];
}

/** Returns the resource if it is a primitive with this agent of Holdfast, or a clone of one. */
function withAgent(top: TopLevel, id: string, type: string): Resource | undefined {
  const resource = top.get(id);
  const inner = resource?.kind === 'clone' ? resource.child : resource;
  const agent = inner?.kind === 'primitive' ? inner.agent : undefined;
  return agent?.provider === 'holdfast' && agent.type === type ? resource : undefined;
}
