/** A cluster without fencing, whose resources have the failure policy of `crm cluster init`. */
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { boot, cluster, type Cluster, configure, form, type Host } from './cluster.ts';

export type Design = {
  readonly resources?: string;
  readonly constraints?: string;
  readonly defaults?: Readonly<Record<string, string>>;
};

export function metaXml(id: string, values: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<meta_attributes id="${id}-meta">${pairs.join('')}</meta_attributes>`;
}

/** `monitor` holds further attributes of the monitor operation. */
export function primitiveXml(id: string, monitor = ''): string {
  return `<primitive id="${id}" class="ocf" provider="holdfast" type="dummy"><operations><op id="${id}-m" name="monitor" interval="10s" ${monitor}/></operations></primitive>`;
}

export function locationXml(id: string, node: string, score: number | string): string {
  return `<rsc_location id="${id}-${node}" rsc="${id}" node="${node}" score="${score}"/>`;
}

export const PROMOTABLE: Design = {
  resources: `<clone id="c">${metaXml('c', { promotable: 'true' })}${primitiveXml('web', 'role="Promoted"')}</clone>`,
  constraints: ['a', 'b']
    .map(
      (node) => `<rsc_location id="p-${node}" rsc="c" role="Promoted" node="${node}" score="10"/>`,
    )
    .join(''),
};

export function designXml({
  resources = primitiveXml('web'),
  constraints = '',
  defaults = RECOMMENDED_FAILURE_POLICY,
}: Design): string {
  return `<crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources>${resources}</resources><constraints>${constraints}</constraints>
<rsc_defaults>${metaXml('d', { 'resource-stickiness': '100', ...defaults })}</rsc_defaults>`;
}

export function startDesign(
  design: Design,
  ...broken: readonly string[]
): { readonly c: Cluster; readonly a: Host; readonly b: Host } {
  const c = cluster(['a', 'b'], true);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  for (const each of broken) c.broken.add(each);
  configure(c, a, designXml(design));
  return { c, a, b };
}

/** Returns the nodes on which `web` has been started, in order, such as `aab`. */
export function startsOf({ log }: Cluster): string {
  return log.flatMap((line) => /^web start on (\w)/.exec(line)?.[1] ?? []).join('');
}
