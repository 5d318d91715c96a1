/** Builds a pair of nodes with slow operations, for the tests of independent recovery. */
import { boot, cluster, type Cluster, configure, form, type Host, pass } from './cluster.ts';
import { device } from './fencing.ts';

type Values = Readonly<Record<string, string | number>>;

export type Design = {
  readonly resources: string;
  readonly constraints?: string;
  readonly options?: Values;
  readonly tags?: string;
};

export type RecoveryPair = {
  readonly c: Cluster;
  readonly a: Host;
  readonly b: Host;
  /** Replaces the configuration, and lets two seconds pass. */
  readonly apply: (design: Design) => void;
  /** Stops a service behind the cluster's back, and waits until its monitor has run. */
  readonly crash: (resource: string) => void;
  /** Returns the operations and fencing actions since the last call, without notifications. */
  readonly events: () => readonly string[];
};

export function nvSet(element: string, id: string, values: Values): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${element}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${element} id="${id}-${element}">${pairs.join('')}</${element}>`;
}

/** Returns a resource that uses one of the two units of a node's capacity. */
export function primitive(id: string, meta: Values = {}): string {
  const timeouts = ['start', 'stop', 'promote', 'migrate_to'].map(
    (task) => `<op id="${id}-${task}" name="${task}" interval="0" timeout="60s"/>`,
  );
  const operations = `<operations>${timeouts.join('')}<op id="${id}-m" name="monitor" interval="2s"/></operations>`;
  const sets = nvSet('meta_attributes', id, meta) + nvSet('utilization', id, { cpu: 1 });
  return `<primitive id="${id}" class="ocf" provider="holdfast" type="dummy">${sets}${operations}</primitive>`;
}

export function clone(id: string, meta: Values = {}): string {
  const attributes = nvSet('meta_attributes', `${id}-clone`, meta);
  return `<clone id="${id}-clone">${attributes}${primitive(id)}</clone>`;
}

export function on(node: string, ...resources: readonly string[]): string {
  return resources
    .map((id) => `<rsc_location id="l-${id}" rsc="${id}" node="${node}" score="100"/>`)
    .join('');
}

export function order(first: string, then: string): string {
  return `<rsc_order id="o-${first}-${then}" first="${first}" then="${then}"/>`;
}

export function colocation(dependent: string, primary: string): string {
  return `<rsc_colocation id="c-${dependent}-${primary}" rsc="${dependent}" with-rsc="${primary}" score="INFINITY"/>`;
}

function xmlOf(
  { resources, constraints = '', options = {}, tags = '' }: Design,
  { hosts }: Cluster,
): string {
  const nodes = hosts.map(
    ({ name }, index) =>
      `<node id="${index + 1}" uname="${name}">${nvSet('utilization', name, { cpu: 2 })}</node>`,
  );
  const properties = nvSet('cluster_property_set', 'o', { 'stonith-enabled': 'true', ...options });
  return `<crm_config>${properties}</crm_config><nodes>${nodes.join('')}</nodes><resources>${device('kill')}${resources}</resources><constraints>${constraints}</constraints><tags>${tags}</tags>`;
}

/** Returns a pair with fencing, in which `a` is the DC and the design is running. `others` names further members. */
export function recoveryPair(design: Design, others: readonly string[] = []): RecoveryPair {
  const c = cluster(['a', 'b', ...others], others.length === 0);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('the cluster has two hosts');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const apply = (next: Design): void => {
    const response = configure(c, a, xmlOf(next, c))();
    if (response?.kind === 'fault') throw new Error(response.fault.message);
    pass(c, 2000);
  };
  const crash = (resource: string): void => {
    for (const host of c.hosts) host.runs.delete(resource);
    pass(c, 2000);
  };
  const events = (): readonly string[] =>
    c.log.splice(0).filter((line) => !/^kill | asks | notify /.test(line));
  apply(design);
  events();
  return { c, a, b, apply, crash, events };
}
