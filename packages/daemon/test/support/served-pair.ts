/** Two complete nodes in virtual time, with the daemon's link and check logic. The group `site` starts on a. */
import { assert, type CheckAnswer, epochMs, instant, resourceId } from '@holdfast/base';
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { cibSnapshot, type OperatorRequest } from '@holdfast/controller';
import type { ExecutorState } from '@holdfast/executor';
import {
  ask,
  type Cluster,
  configure,
  feed,
  type Host,
  pass,
} from '@holdfast/node/test/support/cluster.js';
import {
  type Design,
  designXml,
  locationXml,
  metaXml,
  primitiveXml,
  startDesign,
  startsOf,
} from '@holdfast/node/test/support/failing-resources.js';
import {
  type ClientLinkInput,
  type HostInterface,
  type NetworkReport,
  newClientLinks,
  newServiceChecks,
  type ServiceCheckRecord,
  stepClientLinks,
  stepServiceChecks,
} from '@holdfast/recovery';
import { simulatedRound } from '@holdfast/recovery/test/support/client-network.js';
import {
  checkedServices,
  type Cluster as ClusterStatus,
  readClusterStatus,
} from '@holdfast/status';

type Site = {
  readonly meta?: Readonly<Record<string, string>>;
  readonly constraints?: string;
  /** The members of the group that follow the address. */
  readonly members?: string;
  readonly hasAddress?: boolean;
  /** Resources outside the group. */
  readonly others?: string;
  readonly defaults?: Readonly<Record<string, string>>;
};

export const ADDRESS = `<primitive id="ip" class="ocf" provider="holdfast" type="address"><instance_attributes id="i"><nvpair id="i-ip" name="ip" value="192.0.2.10"/></instance_attributes><operations><op id="ip-m" name="monitor" interval="10s"/></operations></primitive>`;
const linkedAs = (local: string): readonly HostInterface[] => [
  {
    ...{ ifname: 'eth1', flags: ['LOWER_UP'], address: '02:00:00:00:00:01' },
    addr_info: [{ local, prefixlen: 24 }],
  },
];
const LINKED = { a: linkedAs('192.0.2.1'), b: linkedAs('192.0.2.2') };
/** The network manager has also removed the addresses. */
const UNPLUGGED = [{ ifname: 'eth1', flags: ['NO-CARRIER'] }];

export const designOf = ({
  meta = {},
  hasAddress = true,
  others = '',
  defaults = {},
  members = primitiveXml('web'),
  constraints = locationXml('site', 'a', 1),
}: Site): Design => ({
  resources: `<group id="site">${metaXml('site', meta)}${hasAddress ? ADDRESS : ''}${members}</group>${others}`,
  defaults: { ...RECOMMENDED_FAILURE_POLICY, 'follow-link': 'true', ...defaults },
  constraints,
});

class ServedPair {
  readonly unplugged = new Set<string>();
  /** The nodes whose port is in the wrong VLAN. */
  readonly misplaced = new Set<string>();
  /** The nodes whose queries of the network are not answered yet. */
  readonly delayed = new Set<string>();
  readonly records = new Map<string, readonly ServiceCheckRecord[]>();
  /** Returns the result of a check that the node runs. A text is the reason for a failure. */
  respond: (node: string, resource: string) => CheckAnswer | string | undefined = () => undefined;
  readonly #warnings: ExecutorState['warnings'] = new Map();
  readonly #reports = new Map<string, readonly NetworkReport[]>();
  readonly #pair: ReturnType<typeof startDesign>;
  readonly #reviews: readonly (() => void)[];
  readonly #startMs: number;
  #now = 0;

  constructor(site: Site = {}) {
    this.#pair = startDesign(designOf(site));
    const ops = this.status.cib.status.nodes.flatMap(({ history }) =>
      history.flatMap((each) => each.ops),
    );
    this.#startMs = 1000 * Math.max(0, ...ops.map(({ lastRcChange }) => lastRcChange));
    this.#reviews = this.#pair.c.hosts.map((host) => this.#watch(host));
  }

  /** The nodes on which the service has been started, such as `aab`. */
  get starts(): string {
    return startsOf(this.#pair.c);
  }

  get wallMs(): number {
    return this.#startMs + this.#now;
  }

  get cluster(): Cluster {
    return this.#pair.c;
  }

  get status(): ClusterStatus {
    return readClusterStatus(cibSnapshot(this.#pair.a.machine.controller), epochMs(0));
  }

  /** The starts of all resources since the group first ran, such as `web b`. */
  get laterStarts(): readonly string[] {
    const all = this.#pair.c.log.flatMap(
      (line) => /^(\w+) start on (\w)/.exec(line)?.slice(1).join(' ') ?? [],
    );
    return all.filter(
      (each, index) => all.findIndex((other) => other.split(' ')[0] === each.split(' ')[0]) < index,
    );
  }

  request(request: OperatorRequest): void {
    ask(this.#pair.c, this.#pair.a, request);
  }

  /** The nodes to which the service has migrated. */
  get arrivals(): string {
    return this.#pair.c.log
      .flatMap((line) => /^web migrate_from on (\w)/.exec(line)?.[1] ?? [])
      .join('');
  }

  get isRunning(): boolean {
    return (
      this.#pair.c.log.filter((line) => line.startsWith('web stop')).length < this.starts.length
    );
  }

  warn(resource: string, code: string): void {
    const active = [{ code, message: '', since: instant(this.#now) }];
    this.#warnings.set(resourceId(resource), { sets: new Map(), active });
  }

  configure(site: Site): void {
    configure(this.#pair.c, this.#pair.a, designXml(designOf(site)));
  }

  review(node: 'a' | 'b'): void {
    this.#reviews[node === 'a' ? 0 : 1]?.();
  }

  pass(ms: number, stepMs = Math.min(ms / 4, 5000)): void {
    for (const until = this.#now + ms; this.#now < until; this.#now += stepMs) {
      for (const review of this.#reviews) review();
      pass(this.#pair.c, stepMs, stepMs);
    }
  }

  #watch(host: Host): () => void {
    const { c } = this.#pair;
    const { name: node } = host;
    const links = newClientLinks();
    const guestNics = (resource: string): string[] => (resource === 'web' ? ['eth1'] : []);
    const stepLinks = (input: ClientLinkInput): void => {
      for (const effect of stepClientLinks(links, input, this.#now))
        if (effect.kind === 'query' && !this.delayed.has(node)) {
          const isIsolated = this.misplaced.size + this.unplugged.size > 0;
          const conditions = { isIsolated, hasGateway: !this.misplaced.has(node) };
          const { query } = effect;
          stepLinks({ kind: 'queried', query, result: simulatedRound(query.peers, conditions) });
        } else if (effect.kind === 'retry-start')
          ask(c, host, { kind: 'cleanup', resource: effect.resource, node });
        else if (effect.kind === 'monitor-due') feed(c, host, effect);
        else if (effect.kind === 'report') this.#reports.set(node, effect.reports);
        else if (effect.kind === 'attribute') {
          const update = { name: { exact: effect.name }, node, value: effect.value };
          ask(c, host, { kind: 'update-attributes', update: { kind: 'set', ...update } });
        }
    };
    const checks = newServiceChecks();
    return () => {
      const cluster = readClusterStatus(cibSnapshot(host.machine.controller), epochMs(0));
      const self = cluster.nodeByName.get(node);
      assert(self !== undefined, 'the node is configured');
      const interfaces = this.unplugged.has(node) ? UNPLUGGED : LINKED[node === 'a' ? 'a' : 'b'];
      const peer = node === 'a' ? 'b' : 'a';
      const reports = this.#reports.get(peer) ?? [];
      stepLinks({ kind: 'review', situation: { cluster, self, interfaces, guestNics, reports } });
      const records = this.records.get(peer) ?? [];
      const executor = { lanes: host.machine.executor.lanes, warnings: this.#warnings };
      const situation = {
        cluster,
        self,
        records,
        services: checkedServices(cluster),
        executor,
        wallMs: this.wallMs,
      };
      for (const effect of stepServiceChecks(checks, { kind: 'review', situation }, this.#now))
        if (effect.kind === 'report') this.records.set(node, effect.records);
        else if (effect.kind === 'monitor-due') feed(c, host, effect);
        else if (effect.kind === 'check') {
          const given = this.respond(node, effect.resource) ?? { result: 'passed' };
          const answer: CheckAnswer =
            typeof given === 'string' ? { result: 'failed', reason: given } : given;
          stepServiceChecks(checks, { kind: 'answer', attempt: effect.attempt, answer }, this.#now);
        }
    };
  }
}

export function servedPair(site?: Site): ServedPair {
  const pair = new ServedPair(site);
  pair.pass(1000);
  return pair;
}
