/**
 * Checks the commits that the client has seen acknowledged.
 *
 * - `writes-lost`: with synchronous replication, every new primary has all of them, and a subscriber is not ahead of it.
 * - `false-record`: a node that lacks such a commit is outdated in the primary's record, and in its own unless it has
 *   been down. The primary's mark does not cover it. In strict mode, a second server has every commit.
 *   With asynchronous replication, a node that is recorded as complete lacks no old commit.
 * - `writes-discarded`: the agent never overwrites the last copy of one, in any mode.
 * - `timeline-reused`: a promotion takes no timeline that is in the WAL archive.
 */
import { everyElement, type XmlElement } from '@holdfast/cib';
import type { Waivers } from '../run/waivers.ts';
import { DATA, type Data, hasRecord, lastRecord, type WalRecord } from './data.ts';
import type { PostgresNode, Site, Server } from './server.ts';

type Commit = { readonly record: WalRecord; readonly node: string; readonly atMs: number };

const LAG_MARGIN_MS = 25_000;

export class Ledger {
  /** Whether the parameters leave the mode to the server's `synchronous_commit`. */
  isModeImplied = true;
  readonly #site: Site;
  readonly #waivers: Waivers;
  #commits: Commit[] = [];
  /** `changing` lasts from a return to synchronous replication until all nodes have confirmed a commit. */
  #mode: 'synchronous' | 'asynchronous' | 'changing' = 'synchronous';
  #isStrict = true;
  #isForgiven = false;
  /** The commits that no failover may lose. */
  #promised: Commit[] = [];
  /** The nodes that may have missed a change of the record since they last confirmed a commit. */
  readonly #absent = new Set<string>();
  readonly #complete = new Set<string>();

  constructor(site: Site, waivers: Waivers) {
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
    if (!this.#isForgiven)
      this.#site.world.log('CHECKER', `commits may be lost because ${because}`);
    this.#isForgiven = true;
  }

  mayLose(): boolean {
    return this.#isForgiven || this.#waivers.has('one-owner') || this.#waivers.has('one-quorum');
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
    this.isModeImplied = synchronous === undefined && strict !== 'true';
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
    if (this.#mode !== 'synchronous' || this.mayLose()) return;
    this.#promised.push(commit);
    for (const node of this.#site.nodes)
      if (lacking.includes(node)) this.#checkLeftBehind(primary, node);
      else if (node.host.daemon?.isCurrent() === true) this.#absent.delete(node.host.name);
    if (this.#isStrict && this.#holders(record).length < 2)
      this.#report('false-record', `${commit.node} acknowledges a commit alone in strict mode`);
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
    if (this.mayLose()) return;
    if (first !== undefined)
      this.#report(
        'writes-lost',
        `the primary on ${name} lacks a commit that ${first.node} acknowledged at ${first.atMs} ms`,
      );
    const { subscriber } = this.#site;
    if (subscriber?.isAheadOf(server) === true && this.#mode === 'synchronous')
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
    const what = `${primary.host.name} acknowledges a commit without ${host.name}`;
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
