/** Complete nodes in virtual time, and configurations for them. Used by rows that test the cluster's decisions. */
import {
  boot,
  cluster,
  type Cluster,
  configure,
  form,
  type Host,
} from '@holdfast/node/test/support/cluster.js';
import { readNodeMachine } from '@holdfast/node';

type VirtualConfiguration = {
  readonly resources?: string;
  readonly constraints?: string;
  /** Cluster properties. Fencing is disabled unless they enable it. */
  readonly options?: Readonly<Record<string, string>>;
};

const NODES = ['a', 'b'].map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join('');

/** Returns the content of the `<configuration>` element. */
export function configurationText({
  resources = '',
  constraints = '',
  options = {},
}: VirtualConfiguration): string {
  const pairs = Object.entries({ 'stonith-enabled': 'false', ...options }).map(
    ([name, value]) => `<nvpair id="o-${name}" name="${name}" value="${value}"/>`,
  );
  return `<crm_config><cluster_property_set id="o">${pairs.join('')}</cluster_property_set></crm_config><nodes>${NODES}</nodes><resources>${resources}</resources><constraints>${constraints}</constraints>`;
}

/** Returns a resource whose operations time out only after an hour, so that the row controls when they finish. */
export function dummy(id: string, meta: Readonly<Record<string, string>> = {}): string {
  const ops = ['start', 'stop', 'migrate_to', 'migrate_from'].map(
    (task) => `<op id="${id}-${task}" name="${task}" interval="0" timeout="1h"/>`,
  );
  const pairs = Object.entries(meta).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" class="ocf" provider="holdfast" type="dummy"><meta_attributes id="${id}-meta">${pairs.join('')}</meta_attributes><operations>${ops.join('')}<op id="${id}-m" name="monitor" interval="10s"/></operations></primitive>`;
}

export function prefers(node: string, resource: string): string {
  return `<rsc_location id="l-${resource}" rsc="${resource}" node="${node}" score="100"/>`;
}

export type VirtualPair = { readonly c: Cluster; readonly a: Host; readonly b: Host };

/** Returns a cluster of two members in which `a` is the DC. */
export function virtualPair(configuration: VirtualConfiguration = {}): VirtualPair {
  const c = cluster(['a', 'b'], true);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  configure(c, a, configurationText(configuration));
  return { c, a, b };
}

export function dcSeenBy({ machine }: Host): string | undefined {
  return readNodeMachine(machine).cib.dc;
}

/** Returns the number of scheduler runs on this host. */
export function decisionsOf({ said }: Host): number {
  return said.filter((line) => line.startsWith('schedule: ')).length;
}

export function countLines({ log }: Cluster, line: string): number {
  return log.filter((each) => each === line).length;
}
