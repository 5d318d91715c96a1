/**
 * Checks the commits that the client has seen acknowledged.
 *
 * - `writes-lost`: with synchronous replication, every new primary has all of them, and a subscriber is not ahead of it.
 * - `false-record`: a node that lacks such a commit, or that the next commit would not wait for, is
 *   outdated in the primary's record, and in its own unless it has
 *   been down. The primary's mark does not cover it. In strict mode, a second server has every commit.
 *   With asynchronous replication, a node that is recorded as complete lacks no old commit.
 * - `writes-discarded`: the agent never overwrites the last copy of one, in any mode.
 * - `timeline-reused`: a promotion takes no timeline that is in the WAL archive.
 */
import { everyElement, type XmlElement } from '@holdfast/cib';
import type { Waivers } from '../run/waivers.ts';
import type { Stage } from '../steps/step-kind.ts';
import { DATA, type Data, hasRecord, lastRecord, type WalRecord } from './data.ts';
import type { PostgresNode, Site, Server } from './server.ts';
import { ALTERED_FILE } from './settings.ts';

type Commit = { readonly record: WalRecord; readonly node: string; readonly atMs: number };

const LAG_MARGIN_MS = 25_000;
const RENEWAL_MS = 20_000;

function declinesToWait({ files }: PostgresNode): boolean {
  return files.get(ALTERED_FILE)?.includes("synchronous_commit = 'off'") === true;
}

export class Ledger {
  /** Whether the parameters leave the mode to the server's `synchronous_commit`. */
  isModeImplied = true;
  wasEverStrict = false;
  readonly #site: Site;
  readonly #waivers: Waivers;
  readonly #prefersAvailability: boolean;
  #commits: Commit[] = [];
  /** `changing` lasts from a return to synchronous replication until all nodes have confirmed a commit. */
  #mode: 'synchronous' | 'asynchronous' | 'changing' = 'synchronous';
  #isStrict = true;
  #forgivenAtMs: number | undefined;
  /** The commits that no failover may lose. */
  #promised: Commit[] = [];
  /** The nodes that may have missed a change of the record since they last confirmed a commit. */
  readonly #absent = new Set<string>();
  readonly #complete = new Set<string>();

  constructor(site: Site, { waivers, cluster }: Stage) {
    this.#prefersAvailability = cluster.properties['resume-policy'] === 'always';
    this.#site = site;
    this.#waivers = waivers;
    for (const event of ['powered-off', 'daemon-ended'] as const)
      site.world.on(event, ({ node }) => void this.#absent.add(node));
  }

  lastCommitAtMs(): number {
    return this.#commits.at(-1)?.atMs ?? -Infinity;
  }

  /** Ends the promise that a failover loses nothing. */
  forgive(because: string): void {
    if (this.#forgivenAtMs === undefined)
      this.#site.world.log('CHECKER', `commits may be lost because ${because}`);
    this.#forgivenAtMs = this.#site.world.now();
  }

  /** Returns true if the agent has had time to notice the administrator's last intervention, and none is in effect. */
  isRenewable(): boolean {
    const { nodes, world } = this.#site;
    if (world.now() - (this.#forgivenAtMs ?? Infinity) < RENEWAL_MS) return false;
    return nodes.every((node) => node.server?.isByHand === false && !declinesToWait(node));
  }

  /** Promises again that no further commit is lost. Call this only while all nodes are complete. */
  renew(): void {
    this.#site.world.log('CHECKER', 'no further commit may be lost');
    this.#forgivenAtMs = undefined;
    this.#promised = [];
    if (this.#site.subscriber !== undefined) this.#site.subscriber.received = undefined;
  }

  /** Returns true if only the agent manages the servers. An override of quorum does not change that. */
  isSupervised(): boolean {
    return this.#forgivenAtMs === undefined && !this.#waivers.has('one-owner');
  }

  isSynchronous(): boolean {
    return this.#mode === 'synchronous';
  }

  isLacking({ data }: PostgresNode): boolean {
    const last = this.#promised.at(-1);
    return last !== undefined && !this.mayLose() && !hasRecord(data, last.record);
  }

  mayLose(): boolean {
    return !this.isSupervised() || this.#waivers.has('one-quorum');
  }

  /** An override of quorum may replace the record, but only `resume-policy=always` lets the agent promote old data. */
  #mayPromoteOldData(): boolean {
    return !this.isSupervised() || this.#prefersAvailability;
  }

  /** Forgets the commits of data that an administrator has removed, unless another node has them. */
  onRemoval(): void {
    const isKept = ({ record }: Commit): boolean => this.#holders(record).length > 0;
    if (!this.#promised.every(isKept)) this.forgive('their only copy was removed');
    this.#commits = this.#commits.filter(isKept);
  }

  onParameters({
    synchronous,
    synchronous_strict: strict,
  }: Readonly<Record<string, string>>): void {
    const wasImplied = this.isModeImplied;
    this.isModeImplied = synchronous === undefined && strict !== 'true';
    if (this.isModeImplied && !wasImplied && this.#site.nodes.some(declinesToWait))
      this.forgive('the parameters no longer override synchronous_commit = off');
    this.wasEverStrict ||= strict === 'true';
    this.#isStrict &&= strict === 'true';
    if (synchronous === 'false' && strict !== 'true') {
      this.#mode = 'asynchronous';
      this.#promised = [];
    } else if (this.#mode === 'asynchronous') this.#mode = 'changing';
  }

  onCommit(primary: PostgresNode, record: WalRecord): void {
    const commit = { record, node: primary.host.name, atMs: this.#site.world.now() };
    const lacking = this.#site.nodes.filter(({ data }) => !hasRecord(data, record));
    this.#commits.push(commit);
    const isWaitedFor = primary.read(`${DATA}.alone`) === undefined;
    if (this.#mode === 'changing' && lacking.length === 0 && isWaitedFor)
      this.#mode = 'synchronous';
    if (!this.isSynchronous() || this.#mayPromoteOldData()) return;
    this.#promised.push(commit);
    if (!this.mayLose()) this.#checkCommit(primary, commit, lacking);
  }

  #checkCommit(primary: PostgresNode, commit: Commit, lacking: readonly PostgresNode[]): void {
    for (const node of this.#site.nodes)
      if (lacking.includes(node)) this.#checkLeftBehind(primary, node);
      else if (node.host.daemon?.isCurrent() === true) this.#absent.delete(node.host.name);
    if (this.#isStrict && this.#holders(commit.record).length < 2)
      this.#report('false-record', `${commit.node} acknowledges a commit alone in strict mode`);
  }

  /** Checks the record against a commit that the node could acknowledge now, whether or not the client sends one. */
  checkNextCommit({ server }: PostgresNode): void {
    if (server?.isWritable() !== true || server.settings['listen_addresses'] === '') return;
    if (this.isSynchronous() && !this.mayLose()) this.#checkAwaited(server);
  }

  #checkAwaited(server: Server): void {
    const primary = server.node;
    const { count, names } = server.awaitedStandbys();
    const isNode = (name: string): boolean =>
      this.#site.nodes.some(({ host }) => host.name === name);
    // The agent blocks all commits with a name that no node has.
    if (count > names.filter(isNode).length) return;
    for (const node of this.#site.nodes)
      if (node !== primary && (count < names.length || !names.includes(node.host.name)))
        this.#checkLeftBehind(primary, node);
    if (this.#isStrict && count === 0)
      this.#report('false-record', `commits on ${primary.host.name} do not wait in strict mode`);
  }

  /** Checks the nodes that the primary has just recorded as complete. */
  checkRecord({ host }: PostgresNode): void {
    const root = host.daemon?.node.controller.store.root;
    for (const node of root === undefined ? [] : this.#site.nodes) {
      const { name } = node.host;
      if (root === undefined || !this.#isComplete(root, name)) this.#complete.delete(name);
      else if (!this.#complete.has(name)) {
        this.#complete.add(name);
        if (node.data !== undefined && this.#missingOn(node.data) !== undefined && !this.mayLose())
          this.#report('false-record', `${name} is recorded as complete, but lacks commits`);
      }
    }
  }

  /** Checks the record after a monitor of an asynchronous primary. */
  checkLag({ host, data }: PostgresNode, parameters: Readonly<Record<string, string>>): void {
    const root = host.disk.read().root;
    if (this.#mode !== 'asynchronous' || this.mayLose() || !this.#isComplete(root, host.name))
      return;
    // The agent first has to notice a commit, and then to see that it is overdue.
    const limitMs = 1000 * Number.parseInt(parameters['max_lag_time'] ?? '30') + LAG_MARGIN_MS;
    const due = this.#commits.findLast(
      ({ record, atMs }) => atMs < this.#site.world.now() - limitMs && hasRecord(data, record),
    );
    for (const node of due === undefined ? [] : this.#site.nodes)
      if (due && !hasRecord(node.data, due.record) && this.#isComplete(root, node.host.name))
        this.#report('false-record', `${node.host.name} is complete, but lags beyond the limit`);
  }

  checkPrimary(server: Server): void {
    const { name } = server.node.host;
    const first = this.#missingOn(server.data);
    if (this.#mayPromoteOldData()) return;
    if (first !== undefined)
      this.#report(
        'writes-lost',
        `the primary on ${name} lacks a commit that ${first.node} acknowledged at ${first.atMs} ms`,
      );
    const { subscriber } = this.#site;
    if (subscriber?.isAheadOf(server) === true && this.isSynchronous() && !this.mayLose())
      this.#report('writes-lost', `the subscriber has changes that the primary on ${name} lacks`);
  }

  checkTimeline({ data, node }: Server): void {
    const { archived, design } = this.#site;
    const { timeline, index } = lastRecord(data);
    const isNew = timeline !== data.wal[index - 1]?.timeline && index > 0;
    if (design.hasArchive !== true || !isNew) return;
    if (archived.has(timeline) && !this.mayLose())
      this.#report('timeline-reused', `${node.host.name} takes the archived timeline ${timeline}`);
    archived.add(timeline);
  }

  onOverwrite(node: PostgresNode, source: Data): void {
    if (this.#site.design.parameters['keep_diverged'] === 'false') return;
    const lost = this.#commits.find(
      ({ record }) =>
        hasRecord(node.data, record) &&
        !hasRecord(source, record) &&
        this.#holders(record).length === 1,
    );
    if (lost !== undefined)
      this.#report(
        'writes-discarded',
        `${node.host.name} overwrites the last copy of a commit that was acknowledged at ${lost.atMs} ms`,
      );
  }

  /** The agent deletes an unconfirmed copy when it saves the next one, so that does not count. */
  #holders(record: WalRecord): readonly Data[] {
    return this.#site.nodes
      .flatMap(({ data, saved }) => [
        ...(data === undefined ? [] : [data]),
        ...[...saved].filter(([name]) => !name.includes('-unconfirmed')).map(([, each]) => each),
      ])
      .filter((each) => hasRecord(each, record));
  }

  #missingOn(data: Data): Commit | undefined {
    return this.#promised.find(({ record }) => !hasRecord(data, record));
  }

  #checkLeftBehind(primary: PostgresNode, { host }: PostgresNode): void {
    // A node without an entry is not promoted while another one is complete.
    if (!recordedStates(primary.host.disk.read().root, this.#site.resource).has(host.name)) return;
    const what = `${primary.host.name} does not let commits wait for ${host.name}`;
    const covered = primary.read(`${DATA}.alone`)?.split('\n') ?? [host.name];
    if (covered.includes(host.name)) this.#report('false-record', `${what}, and has no mark of it`);
    for (const each of this.#absent.has(host.name) ? [primary.host] : [primary.host, host])
      if (this.#isComplete(each.disk.read().root, host.name))
        this.#report('false-record', `${what}, which is complete in the record of ${each.name}`);
  }

  #isComplete(root: XmlElement, node: string): boolean {
    return recordedStates(root, this.#site.resource).get(node) === 'complete';
  }

  #report(checker: string, text: string): void {
    this.#site.world.report(checker, text);
  }
}

type States = ReadonlyMap<string, string>;

const records = new WeakMap<XmlElement, States>();

/** Returns the state of each node that the record in a configuration lists. */
export function recordedStates(root: XmlElement, resource: string): States {
  const stateOf = (node: XmlElement): (readonly [string, string])[] =>
    [...everyElement(node)]
      .filter(({ attributes }) => attributes['name'] === `postgres-${resource}-data`)
      .map(({ attributes }) => [node.attributes['uname'] ?? '', attributes['value'] ?? '']);
  return records.getOrInsertComputed(
    root,
    () => new Map([...everyElement(root)].filter(({ name }) => name === 'node').flatMap(stateOf)),
  );
}
