/** The running machines of a playground, with their power cords, links and watchdogs. */
import { readFileSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import {
  Lab,
  type PduEvent,
  type PowerFeed,
  readLabProcess,
  signalLabProcess,
} from '@holdfast/lab';
import type { Hardware } from '../design/hardware.ts';
import type { Plan } from '../design/plan.ts';
import { writeTemporaryFile } from './files.ts';
import { currentRoot, type PlaygroundNode, POWERED_OFF_FILE, type Site } from './layout.ts';
import { RingRelay } from './relay.ts';
import { labScenario } from './scenario.ts';
import { waitForCondition } from './until.ts';

const WATCHDOG_POLL_MS = 500;
const STOP_LIMIT_MS = 20_000;
const DAEMON = /\/(holdfastd|daemon\/dist\/main)\.js\0/;
/** On a real host, the systemd unit resets the machine when the daemon exits in this way. */
const SELF_FENCED = 'exit code 101';

export class Machines {
  readonly site: Site;
  readonly nodes: readonly PlaygroundNode[];
  readonly hardware: readonly Hardware[];
  readonly sbd: Pick<Plan, 'disks' | 'watchdogSeconds'>;
  readonly lab: Lab;
  readonly frozen = new Set<string>();
  /** The cut links, as returned by `linkName`. */
  readonly cutLinks = new Set<string>();
  /** The cords of the nodes that no PDU powers. */
  readonly #wallSockets = new Map<string, PowerFeed>();
  readonly #hasRealResources: boolean;
  #current: PlaygroundNode | undefined;
  #watchdogs: NodeJS.Timeout | undefined;

  private constructor(site: Site, plan: Plan, nodes: readonly PlaygroundNode[], lab: Lab) {
    this.site = site;
    this.nodes = nodes;
    this.hardware = plan.hardware;
    this.sbd = plan;
    this.lab = lab;
    this.#hasRealResources = plan.realAgents.length > 0;
  }

  static async start(site: Site, plan: Plan, nodes: readonly PlaygroundNode[]): Promise<Machines> {
    let onEvent: (event: PduEvent) => void = () => undefined;
    const lab = await Lab.start(labScenario(site, nodes, plan), (event) => {
      onEvent(event);
    });
    const machines = new Machines(site, plan, nodes, lab);
    onEvent = (event) => {
      if (event.kind === 'exited' && event.how === SELF_FENCED)
        void lab.machine(event.device ?? '').press('reset');
      if (event.kind !== 'machine') return;
      machines.frozen.delete(event.machine);
      if (event.power === 'off') machines.#recordPowerOff(event.machine);
      machines.#chooseCurrent();
    };
    await machines.#connect();
    if (plan.watchdogSeconds !== undefined) machines.#resetOnWatchdogExpiry();
    return machines;
  }

  async close(): Promise<void> {
    clearInterval(this.#watchdogs);
    if (this.#hasRealResources) await this.#stopDaemons();
    await this.lab.close();
  }

  isOn(node: string): boolean {
    return this.lab.machine(node).power === 'on';
  }

  /** Returns the outlets that are connected to the node in the given way. */
  outletsOf(
    node: string,
    wiring: Hardware['model']['wiring'],
  ): { device: string; outlet: number }[] {
    return this.hardware
      .filter(({ model }) => model.wiring === wiring)
      .flatMap(({ name, feeds }) =>
        feeds.flatMap((fed, index) => (fed === node ? [{ device: name, outlet: index + 1 }] : [])),
      );
  }

  /** Pulls or restores all power cords of a node, or those that lead to one device. Restoring also switches on. */
  async setPlugged(node: string, isPlugged: boolean, only?: string): Promise<void> {
    for (const { device, outlet } of this.outletsOf(node, 'supplies')) {
      if (only !== undefined && device !== only) continue;
      await this.lab.bank(device).setSupply(outlet, isPlugged ? 'working' : 'dead');
      if (isPlugged) await this.lab.bank(device).switch(outlet, 'on');
    }
    await this.#wallSockets.get(node)?.supply(isPlugged ? 'on' : 'off');
    if (isPlugged) await this.lab.machine(node).press('on');
  }

  /** The simulated watchdog represents hardware, so it keeps running. */
  setFrozen(node: string, isFrozen: boolean): void {
    for (const { pid } of this.lab.machine(node).processes())
      if (!/(watchdog-stand-in|stand-in-main)\.js\0/.test(readOrEmpty(`/proc/${pid}/cmdline`)))
        signalLabProcess(pid, isFrozen ? 'SIGSTOP' : 'SIGCONT');
    if (isFrozen) this.frozen.add(node);
    else this.frozen.delete(node);
    this.#chooseCurrent();
  }

  /** Returns the last lines that a node's daemon has printed. */
  lastOutput(node: string): string {
    const text = readOrEmpty(join(this.site.directory, 'lab', `${node}.out`));
    return text.trimEnd().split('\n').slice(-5).join('\n');
  }

  /** Only its stop action removes all of a real resource, such as a server that has overwritten its environment. */
  async #stopDaemons(): Promise<void> {
    const daemons = this.nodes
      .filter(({ name }) => !this.frozen.has(name))
      .flatMap(({ name }) => this.lab.machine(name).processes())
      .filter(({ pid }) => DAEMON.test(readOrEmpty(`/proc/${pid}/cmdline`)));
    for (const { pid } of daemons) signalLabProcess(pid, 'SIGTERM');
    await waitForCondition('the daemons have stopped', STOP_LIMIT_MS, () =>
      daemons.every(({ pid }) => readLabProcess(pid) === undefined),
    ).catch(() => undefined);
  }

  /** The shell stays on a node that is off if no other is running. `crm` then reports the reason. */
  #recordPowerOff(node: string): void {
    const root = this.nodes.find(({ name }) => name === node)?.root;
    if (root === undefined) return;
    writeTemporaryFile(join(root, POWERED_OFF_FILE), `${poweredOffText(node)}\n`);
  }

  async #connect(): Promise<void> {
    const {
      nodes,
      lab,
      site: { port },
    } = this;
    this.#chooseCurrent();
    for (const { name } of nodes)
      if (this.outletsOf(name, 'supplies').length === 0)
        this.#wallSockets.set(name, lab.machine(name).feed());
    await Promise.all([...this.#wallSockets.values()].map((feed) => feed.supply('on')));
    await RingRelay.open(
      {
        port,
        nodes: nodes.map(({ address }) => address),
        aliases: nodes.map(({ alias }) => alias),
      },
      (from, to) => {
        const ends = [from, to].map((index) => nodes[index]?.name ?? '');
        return this.cutLinks.has(linkName(ends)) || ends.some((end) => this.#isPortDisabled(end));
      },
    );
  }

  #isPortDisabled(node: string): boolean {
    const ports = this.outletsOf(node, 'links').map(
      ({ device, outlet }) => this.lab.bank(device).outlets[outlet - 1]?.power,
    );
    return ports.length > 0 && ports.every((power) => power === 'off');
  }

  /**
   * Moves the shell to another node if its node can no longer run commands. It starts on the last node, because the
   * first usually runs the services and is the one that a rehearsal switches off.
   */
  #chooseCurrent(): void {
    const next = [this.#current, ...this.nodes.toReversed()].find(
      (node) => node !== undefined && this.isOn(node.name) && !this.frozen.has(node.name),
    );
    if (next === undefined || next === this.#current) return;
    this.#current = next;
    const link = currentRoot(this.site);
    symlinkSync(next.root, `${link}.new`);
    renameSync(`${link}.new`, link);
  }

  /** The simulated watchdog only kills the daemon. A real one also makes the machine boot again. */
  #resetOnWatchdogExpiry(): void {
    const handled = new Map<string, number>();
    this.#watchdogs = setInterval(() => {
      for (const { name, root } of this.nodes) {
        const log = readOrEmpty(join(root, 'var/log/holdfast/watchdog.log'));
        const last = log.lastIndexOf('"event":"stand-in-fired"');
        if (last > (handled.get(name) ?? -1)) void this.lab.machine(name).press('reset');
        handled.set(name, last);
      }
    }, WATCHDOG_POLL_MS);
  }
}

export function poweredOffText(node: string): string {
  return `${node} is off; run: plug ${node}`;
}

export function linkName(ends: readonly string[]): string {
  return ends.toSorted().join(' and ');
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
