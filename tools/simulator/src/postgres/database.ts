/** A replicated PostgreSQL database on all hosts, with its client and its administrator. */
import { OCF, type Prng } from '@holdfast/base';
import { between, drawFrom, type Host, type World } from '@holdfast/world';
import { repairCalls, wereCallsDisturbed } from '../agents/call-faults.ts';
import { hasPromotionScore } from '../agents/duties.ts';
import type { Operator } from '../run/operator.ts';
import { hasSetup, type PostgresDesign } from '../scenario/postgres.ts';
import { setResourceValue } from '../steps/cib-edits.ts';
import type { Stage } from '../steps/step-kind.ts';
import { watchBoots } from './boot.ts';
import { copyData, createData, type Data, STRAY_FILE, type WalRecord, withCommit } from './data.ts';
import { isPostgresMonitorExcused } from './duties.ts';
import { Ledger, recordedStates } from './ledger.ts';
import { NodeOf } from './node.ts';
import { RealAgent } from './real-agent.ts';
import type { PostgresNode, Site, Server } from './server.ts';
import { advanceStreams } from './streams.ts';
import { Subscriber } from './subscriber.ts';

/** How long the administrator tolerates an outage, or after the repair any problem, before following the agent's advice. */
const PATIENCE_MS = 45_000;
const RESTART_MS = 15_000;
const LAST_COMMIT_MS_MAX = 3000;
const ADVICE = /(?:accept the loss.*|replaced): (crm_attribute --node (\S+) .*)$/;
const RESTART_ADVICE = /Stop the resource, .* start the resource again/;

const databases = new WeakMap<World, Database>();

/** Adds the cluster's database to the world. Returns undefined if the cluster has none. */
export function attachDatabase(stage: Stage): Database | undefined {
  const { id = '', postgres } = stage.cluster.resources.find((each) => each.postgres) ?? {};
  return postgres && databases.getOrInsert(stage.world, new Database(stage, id, postgres));
}

export function databaseOf(world: World): Database {
  return databases.get(world) as Database;
}

export class Database implements Site {
  readonly world: World;
  readonly resource: string;
  readonly design: PostgresDesign;
  readonly nodes: readonly PostgresNode[];
  readonly archived = new Set<number>();
  readonly subscriber: Subscriber | undefined;
  readonly ledger: Ledger;
  archiveFault: string | undefined;
  isRepaired = false;
  readonly #agents: ReadonlyMap<string, RealAgent>;
  readonly #operator: Operator;
  readonly #random: Prng;
  #serial = 0;
  #servedAtMs = 0;

  constructor(stage: Stage, resource: string, design: PostgresDesign) {
    const { world, operator } = stage;
    this.world = world;
    this.resource = resource;
    this.design = design;
    this.subscriber = design.hasSubscriber === true ? new Subscriber() : undefined;
    this.nodes = world.hosts.map((host) => new NodeOf<Server>(this, host));
    this.ledger = new Ledger(this, stage);
    this.#agents = new Map(
      this.nodes.map((node) => [node.host.name, new RealAgent(node, this.ledger)]),
    );
    this.#operator = operator;
    this.#random = world.random('postgres');
    world.agentModels.set(resource, (run) => {
      const declines = hasSetup(design, 'local-commits') && { synchronous: 'false' };
      this.ledger.onParameters({ ...declines, ...run.op.parameters });
      this.#agents.get(run.machine.name)?.run(run);
    });
    world.on('operation-ended', ({ node, op, rc }) => {
      const hasTended = !isPostgresMonitorExcused(this.#agents.get(node)?.lastMonitor ?? {});
      if (op.resource === resource && op.intervalMs > 0 && rc === OCF.promoted && hasTended)
        this.ledger.checkLag(this.nodeOn(world.host(node)), op.parameters);
    });
    this.#installData();
    for (const node of this.nodes) watchBoots(node, this.ledger);
    this.#advance();
    this.#write();
  }

  nodeOn({ name }: Host): PostgresNode {
    return this.nodes.find(({ host }) => host.name === name) as PostgresNode;
  }

  primaries(): readonly Server[] {
    return this.nodes.flatMap(({ server }) => (server?.isWritable() === true ? [server] : []));
  }

  nextSerial(): number {
    this.#serial += 1;
    return this.#serial;
  }

  onPrimary({ server, host }: PostgresNode): void {
    // A restore runs without clients.
    if (server === undefined || server.settings['listen_addresses'] === '') return;
    // The cluster cannot prevent a second primary that an administrator starts.
    if (!server.isByHand) host.services.setPromoted(this.resource, true);
    this.ledger.checkPrimary(server);
    // A promotion continues if it cannot search the archive.
    if (wereCallsDisturbed(host)) this.archived.clear();
    this.ledger.checkTimeline(server);
  }

  onReload(node: PostgresNode): void {
    this.ledger.checkNextCommit(node);
  }

  onCommit(node: PostgresNode, record: WalRecord): void {
    this.ledger.onCommit(node, record);
  }

  onOverwrite(node: PostgresNode, source: Data): void {
    this.ledger.onOverwrite(node, source);
  }

  /** Runs the command with which the node's agent offers to end an outage, if it has printed one. */
  followAdvice({ host }: PostgresNode): boolean {
    const { reason = '', warnings = [] } = this.#agents.get(host.name)?.lastMonitor ?? {};
    const texts = [reason, ...warnings.map(({ message }) => message)];
    const [, line, name] = texts.map((text) => ADVICE.exec(text)).find(Boolean) ?? [];
    if (line === undefined || name === undefined) return false;
    this.ledger.forgive('an administrator has chosen a copy');
    this.world.log('operator', `runs ${line}`);
    this.nodeOn(this.world.host(name)).cibadmin.execute(line.split(' '), () => true, Boolean);
    return true;
  }

  repair(): void {
    this.isRepaired = true;
    this.archiveFault = undefined;
    for (const node of this.nodes) {
      repairCalls(node.host);
      node.files.delete(STRAY_FILE);
      node.guest = undefined;
      node.disk = undefined;
      node.isMisconfigured = false;
      if (node.server !== undefined) node.server.obstacle = undefined;
      if (node.server?.trouble !== 'stalled' && node.server) node.server.trouble = undefined;
    }
  }

  /** Returns what keeps the database from accepting commits or from failing over, or undefined if nothing does. */
  findProblem(): string | undefined {
    const [primary, second] = this.primaries();
    if (primary === undefined || second !== undefined) return 'there is not exactly one primary';
    if (this.world.now() - this.ledger.lastCommitAtMs() > LAST_COMMIT_MS_MAX)
      return 'commits are blocked';
    const states = recordedStates(primary.node.host.disk.read().root, this.resource);
    for (const { host, server } of this.nodes) {
      if (server !== primary && server?.receiver?.sender !== primary)
        return `${host.name} does not replicate`;
      if (states.get(host.name) !== 'complete') return `${host.name} is not recorded as complete`;
      if (!hasPromotionScore(host, this.resource)) return `${host.name} has no promotion score`;
    }
    this.ledger.checkPrimary(primary);
    return undefined;
  }

  /** The agent does not repeat the recovery of a backup until the resource has been stopped and started. */
  #retryFailedRestore(): void {
    const hasFailed = ({ host }: PostgresNode): boolean => {
      const { warnings = [] } = this.#agents.get(host.name)?.lastMonitor ?? {};
      return warnings.some(({ message }) => RESTART_ADVICE.test(message));
    };
    if (!this.isRepaired || !this.nodes.some(hasFailed)) return;
    const setRole = (description: string, role: string | null): void => {
      const host = this.#operator.terminal();
      const edit = setResourceValue(this.resource, 'meta_attributes', 'target-role', role);
      if (host !== undefined) this.#operator.edit(host, description, edit);
    };
    setRole('stop the database', 'Stopped');
    this.world.queue.after(RESTART_MS, () => {
      setRole('start the database', null);
    });
  }

  #installData(): void {
    const { origin } = this.design;
    if (origin === 'created') return;
    const blank = (): Data => createData(String(this.nextSerial()), this.nextSerial());
    const used = (data: Data): Data => withCommit(data, this.nextSerial.bind(this));
    const original = used(blank());
    const other = {
      'one-copy': () => undefined,
      'cold-copies': () => copyData(original),
      'blank-peers': blank,
      'other-databases': () => used(blank()),
      'diverged-clones': () => used(copyData(original)),
    }[origin];
    const owner = this.#random.below(this.nodes.length);
    for (const [index, node] of this.nodes.entries())
      node.install(index === owner ? original : other(), { 'postmaster.opts': '"postgres"' });
    if (origin === 'other-databases' || origin === 'diverged-clones')
      this.ledger.forgive('the nodes have different databases');
  }

  #advance(): void {
    for (const node of this.nodes) {
      const { server } = node;
      if (!node.canWrite()) node.unwritableAtMs = this.world.now();
      if (server === undefined) continue;
      advanceStreams(server);
      server.advance();
      this.subscriber?.advance(server);
      if (server.isWritable()) this.ledger.checkRecord(node);
      this.ledger.checkNextCommit(node);
    }
    this.world.queue.after(between(this.#random, 20, 150), this.#advance.bind(this));
  }

  /** The client commits on every server that lets it. */
  #write(): void {
    const { world } = this;
    const primaries = this.primaries().filter(
      ({ settings }) => settings['listen_addresses'] !== '',
    );
    for (const server of primaries) server.commit();
    if (this.ledger.isRenewable() && this.findProblem() === undefined) this.ledger.renew();
    const isAcceptable = this.isRepaired ? this.findProblem() === undefined : primaries.length > 0;
    if (isAcceptable) this.#servedAtMs = world.now();
    if (world.now() - this.#servedAtMs > PATIENCE_MS && this.ledger.mayLose()) {
      this.#servedAtMs = world.now();
      if (!this.nodes.some((node) => this.followAdvice(node))) this.#retryFailedRestore();
    }
    const isIdle = this.#random.chance(1, 40);
    const waitMs = drawFrom(this.#random, [20, 200], isIdle ? [3000, 15_000] : [200, 1200]);
    world.queue.after(waitMs, this.#write.bind(this));
  }
}
