/** Runs the real ocf:holdfast:postgres on a simulated host, with simulated servers and the product's cluster commands. */
import type { AgentContext, HostSystem, Performed } from '@holdfast/agent';
import { fail, OCF, ok } from '@holdfast/base';
import { type AgentRun, drawFrom } from '@holdfast/world';
import { drawCallFailure } from '../agents/call-faults.ts';
import { CLUSTER_COMMANDS } from '../agents/cibadmin.ts';
import { basicContext, type Command, performWithFault } from '../agents/context.ts';
import { Duties, RUNNING_CODES } from '../agents/duties.ts';
import { type TrueRole, watchOutcome } from '../agents/outcomes.ts';
import { AgentPromise, drainAgents, loadAgent, type Perform } from '../agents/realm.ts';
import { checkUnitGuard } from './boot.ts';
import { type Instance, noteFollower, POSTGRES_RULES } from './duties.ts';
import { hostParameters } from './installation.ts';
import { launchJob } from './jobs.ts';
import type { Ledger } from './ledger.ts';
import { addressOf } from './node.ts';
import type { PostgresNode } from './server.ts';
import { runProgram } from './programs.ts';
import { systemCalls } from './system-calls.ts';

const AGENT_PID = 1;
const RUNUSER_WORDS = 4;

/** The agent on one node. It is a plugin, so each daemon has an instance of its own. */
export class RealAgent {
  /** The result of the last recurring monitor. */
  lastMonitor: Performed | undefined;
  readonly #node: PostgresNode;
  readonly #running = new Map<AgentRun, AbortController>();
  readonly #instance: Instance;
  readonly #duties: Duties<Instance>;
  #perform: Perform | undefined;

  constructor(node: PostgresNode, ledger: Ledger) {
    this.#node = node;
    this.#instance = { host: node.host, node, ledger };
    this.#duties = new Duties(this.#instance, POSTGRES_RULES);
    node.site.world.on('daemon-started', (event) => {
      if (event.node !== node.host.name) return;
      this.#perform = undefined;
      this.lastMonitor = undefined;
      this.#instance.follower = undefined;
    });
  }

  run(run: AgentRun): void {
    const node = this.#node;
    const { resource, task, intervalMs } = run.op;
    const addresses = node.site.nodes.map(({ host }, index) => `${host.name}:${addressOf(index)}`);
    const parameters = {
      ...run.op.parameters,
      ...hostParameters(node.site.design),
      addresses: addresses.join(' '),
    };
    const cancellation = new AbortController();
    this.#running.set(run, cancellation);
    const perform = (done: (result: Performed) => void): void => {
      this.#perform ??= loadAgent('@holdfast/postgres', systemCalls(node, this.#resume.bind(this)));
      this.#perform(
        done,
        { resource, task, parameters },
        contextOf(run, node, cancellation.signal),
      );
    };
    const check = watchOutcome(run, () => trueRole(node));
    const checkDuties = this.#duties.watch(run);
    performWithFault(run, perform, (result) => {
      check(result.code);
      checkDuties(result);
      noteFollower(this.#instance);
      if (task === 'promote') checkUnitGuard(node, result);
      this.#running.delete(run);
      if (intervalMs > 0) this.lastMonitor = result;
      if (result.code === OCF.error) node.host.log(`postgres agent: ${result.reason}`);
      updateService(run, node, result.code);
      adoptServer(run, node, result.code);
      return { restartParameters: [] };
    });
  }

  /** These waits outlast their operation, which must first learn that it was canceled. */
  #resume(waitMs: number, act: () => void): void {
    this.#node.host.later(waitMs, () => {
      for (const [run, cancellation] of this.#running)
        if (!run.isAlive() && this.#running.delete(run)) cancellation.abort();
      act();
      drainAgents();
    });
  }
}

/** A server that is starting, stopping or recovering a backup has no clients. */
function trueRole({ server }: PostgresNode): TrueRole {
  const isServing = server?.status === 'ready' && server.settings['listen_addresses'] !== '';
  const role = server?.isStandby === true ? 'secondary' : 'primary';
  return { role: isServing ? role : undefined, epoch: server?.pid };
}

/** An instance may run without a server, for example while it waits for a copy. */
function updateService({ services, op }: AgentRun, node: PostgresNode, code: number): void {
  const { resource, task } = op;
  if (task === 'stop' ? code === OCF.ok : code === OCF.notRunning) {
    if (node.server === undefined) services.deactivate(resource);
    if (task === 'stop' && node.ownProcesses().length > 0)
      node.site.world.report('stop', `PostgreSQL still runs on ${node.host.name} after its stop`);
  } else if (task === 'start' || task === 'monitor') {
    if (RUNNING_CODES.includes(code)) services.activate(resource, true);
    const service = services.get(resource);
    if (service !== undefined) service.isHealthy = RUNNING_CODES.includes(code);
  }
}

/** A server that was started by hand counts as the cluster's primary once the cluster has chosen it. */
function adoptServer({ services, op }: AgentRun, { server }: PostgresNode, code: number): void {
  const isPromoted = code === OCF.promoted || code === OCF.promotedDegraded;
  const isKept = isPromoted && op.parameters['CRM_meta_role'] === 'Promoted';
  const isChosen = isKept || (op.task === 'promote' && code === OCF.ok);
  if (isChosen && server?.isByHand === true && !server.isStandby)
    services.setPromoted(op.resource, true);
}

function contextOf(run: AgentRun, node: PostgresNode, signal: AbortSignal): AgentContext {
  const { files, processes } = node;
  return {
    ...basicContext(run, 'postgres', execute.bind(undefined, node)),
    signal,
    system: systemOf(node),
    files: {
      read: (path) => AgentPromise.resolve(node.read(path)),
      write: (path, text) => AgentPromise.resolve(void files.set(path, text)),
      remove: (path) => AgentPromise.resolve(void files.delete(path)),
    },
    launch: (words) =>
      AgentPromise.resolve(
        drawCallFailure(node.host, 'programs') === undefined
          ? ok(words[0] === 'setsid' ? launchJob(node, words) : checkpoint(node))
          : fail('EAGAIN'),
      ),
    processes: {
      info: (pid) =>
        AgentPromise.resolve(
          processes.has(pid) ? { pid, startTime: '1', isZombie: false } : undefined,
        ),
      signal: (pid, name) => {
        const process = processes.get(Math.abs(pid));
        process?.onSignal(name);
        return AgentPromise.resolve(process !== undefined);
      },
    },
  };
}

/** Runs the CHECKPOINT that the agent starts in the background. Returns the PID of its psql. */
function checkpoint(node: PostgresNode): number {
  const { server } = node;
  if (server !== undefined) server.isCheckpointing = true;
  server?.later(drawFrom(node.random, [5, 200], [5, 200], [200, 6000]), () => {
    server.isCheckpointing = false;
    server.checkpoint();
  });
  return node.newPid();
}

/** The command starts in an event of its own, so that the agent cannot catch a violated invariant. */
function execute(node: PostgresNode, { words, isWanted, exit }: Command): void {
  const [program = ''] = words;
  node.host.later(0, () => {
    if (CLUSTER_COMMANDS.includes(program)) {
      node.cibadmin.execute(words, isWanted, exit);
      return;
    }
    const printed = runProgram(node, program === 'runuser' ? words.slice(RUNUSER_WORDS) : words);
    if (printed !== undefined) exit(printed);
  });
}

function systemOf(node: PostgresNode): HostSystem {
  return {
    pid: AGENT_PID,
    read: (path) => readProc(node, path),
    list: () => [AGENT_PID, ...node.processes.keys()].map(String),
    readLink: () => undefined,
    realPath: (path) => AgentPromise.resolve(path),
    stat: () => AgentPromise.resolve(undefined),
  };
}

/** An overloaded postmaster keeps creating and reaping backends. If they are all blocked, none exits. */
function childrenOf(trouble: string | undefined, nowMs: number): string {
  const seconds = Math.floor(nowMs / 1000);
  if (trouble === 'growing') return Array.from({ length: seconds }, (_, pid) => pid).join(' ');
  return trouble === 'overloaded' ? `${nowMs}` : '';
}

function readProc({ processes, host, server }: PostgresNode, path: string): string | undefined {
  if (path.endsWith('/boot_id')) return host.bootId();
  if (path.endsWith('/children')) return childrenOf(server?.trouble, host.now());
  const pid = Number(path.split('/')[2]);
  const process = pid === AGENT_PID ? { name: 'holdfastd', words: [] } : processes.get(pid);
  if (process === undefined) return undefined;
  return path.endsWith('/cmdline')
    ? process.words.join('\0')
    : `${pid} (${process.name}) S ${'0 '.repeat(18)}1`;
}
