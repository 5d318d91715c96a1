/** Simulates an operator who makes occasional changes and tracks which ones were acknowledged. */
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import {
  cibChangeBetween,
  firstChild,
  formatCibVersion,
  setCibClusterProperty,
} from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import type { NodeName } from '@holdfast/base';
import type { SimulatedHost } from './host.ts';
import type { SimulatedPower } from './power.ts';
import {
  drawInSimulation,
  pickInSimulation,
  pickInSimulationOrNone,
  type SimulationContext,
  recordEvent,
} from './simulation-context.ts';

/** One write to a property or attribute. Each value is written only once. */
export type SimulatedOperatorWrite = {
  readonly name: string;
  readonly value: string;
  readonly askedAt: number;
  /** `undone` means that the outcome is unknown and the operator was told to check. */
  outcome: 'open' | 'durable' | 'refused' | 'undone';
  answeredAt: number | undefined;
};

const ATTRIBUTE_NAMES = ['rack', 'site', 'note'] as const;
const PROPERTY_NAMES = ['cluster-recheck-interval', 'dc-deadtime'] as const;

/** Lets the operator see the power state on site and confirm that a node is off. */
type Eyes = { readonly power: SimulatedPower; readonly onConfirm: (node: NodeName) => void };

export class SimulatedOperator {
  readonly #stage: SimulationContext;
  readonly #eyes: Eyes;
  /** Maximum pause between two requests, in ms. */
  readonly #pauseMsMax: number;
  readonly #hosts: readonly SimulatedHost[];
  readonly writes: SimulatedOperatorWrite[] = [];
  readonly #open = new Map<string, SimulatedOperatorWrite | undefined>();
  readonly #fences = new Set<NodeName>();
  #last = 0;
  #isOver = false;

  constructor(
    stage: SimulationContext,
    hosts: readonly SimulatedHost[],
    eyes: Eyes,
    pauseMsMax: number,
  ) {
    this.#eyes = eyes;
    this.#pauseMsMax = pauseMsMax;
    this.#stage = stage;
    this.#hosts = hosts;
  }

  begin(): void {
    const { agenda, dice } = this.#stage;
    agenda.after(drawInSimulation(dice, 20, this.#pauseMsMax), () => {
      if (this.#isOver) return;
      const host = pickInSimulationOrNone(
        dice,
        this.#hosts.filter(({ daemon }) => daemon !== undefined),
      );
      if (host !== undefined) this.#act(host);
      this.begin();
    });
  }

  end(): void {
    this.#isOver = true;
  }

  /** Sends one request. Also used after the faults are repaired, to bring all nodes online and clear all failures. */
  ask(host: SimulatedHost, request: OperatorRequest, write?: SimulatedOperatorWrite): string {
    this.#last += 1;
    const id = `operator-${this.#last}`;
    this.#open.set(id, write);
    host.request(id, request);
    return id;
  }

  /** Whether the operator asked for this node to be fenced. */
  hasAskedToFence(node: NodeName): boolean {
    return this.#fences.has(node);
  }

  isOpen(id: string): boolean {
    return this.#open.has(id);
  }

  answered(id: string, answer: OperatorAnswer): void {
    const { agenda } = this.#stage;
    if (!this.#open.has(id)) return;
    const write = this.#open.get(id);
    this.#open.delete(id);
    recordEvent(this.#stage, 'operator', `${id}: ${describe(answer)}`);
    if (write === undefined) return;
    write.answeredAt = agenda.now();
    if (answer.kind === 'receipt' && answer.receipt.durable) write.outcome = 'durable';
    if (answer.kind === 'fault')
      write.outcome = answer.fault.code === 'lost' ? 'undone' : 'refused';
  }

  #act(host: SimulatedHost): void {
    const { dice } = this.#stage;
    const what = dice.below(12);
    if (what < 4) this.#setAttribute(host);
    else if (what < 7) this.#setProperty(host);
    else if (what < 8) this.#standby(host);
    else if (what < 9) this.ask(host, { kind: 'cleanup', resource: undefined, node: undefined });
    else if (what < 10) this.#setTransient(host);
    else if (what < 11) this.#confirm(host);
    else if (dice.chance(1, 3)) this.#fence(host);
  }

  /** Confirms that a node is off, but only if it actually has no power. */
  #confirm(host: SimulatedHost): void {
    const node = this.#hosts.find(({ name }) => !this.#eyes.power.isUp(name))?.name;
    if (node === undefined) return;
    host.tell(`operator: confirms that ${node} is off`);
    this.#eyes.onConfirm(node);
    this.ask(host, { kind: 'confirm-fenced', node, by: 'simulated' });
  }

  #fence(host: SimulatedHost): void {
    const node = pickInSimulationOrNone(this.#stage.dice, this.#hosts)?.name ?? host.name;
    const action = pickInSimulation(this.#stage.dice, ['reboot', 'off'] as const);
    host.tell(`operator: fence ${node} (${action})`);
    this.#fences.add(node);
    this.ask(host, { kind: 'fence', node, action });
  }

  #setAttribute(host: SimulatedHost): void {
    const node = pickInSimulationOrNone(this.#stage.dice, this.#hosts)?.name ?? host.name;
    const name = pickInSimulation(this.#stage.dice, ATTRIBUTE_NAMES);
    const write = this.#write(`${node}/${name}`, `v${this.writes.length}`);
    host.tell(`operator: ${write.name} = ${write.value}`);
    const { value } = write;
    this.ask(
      host,
      { kind: 'set-attribute', node, name, value, lifetime: 'forever', user: 'simulated' },
      write,
    );
  }

  #setProperty(host: SimulatedHost): void {
    if (host.daemon === undefined) return;
    const { cib, root: current } = readNodeMachine(host.daemon.node);
    const name = pickInSimulation(this.#stage.dice, PROPERTY_NAMES);
    const write = this.#write(name, `${900 + this.writes.length}s`);
    host.tell(`operator: ${write.name} = ${write.value}`);
    const root = setCibClusterProperty(current, name, write.value);
    const [before, after] = [current, root].map((each) => firstChild(each, 'configuration'));
    const user = 'simulated';
    // Alternate between replacing the whole configuration and sending a patch that tolerates concurrent changes.
    if (this.writes.length % 2 === 0 || before === undefined || after === undefined) {
      const base = formatCibVersion(cib.version);
      this.ask(host, { kind: 'replace-configuration', base, root, user }, write);
    } else {
      const change = cibChangeBetween(before, after);
      this.ask(host, { kind: 'change-configuration', change, user }, write);
    }
  }

  #standby(host: SimulatedHost): void {
    const node = pickInSimulationOrNone(this.#stage.dice, this.#hosts)?.name ?? host.name;
    const value = this.#stage.dice.chance(1, 2) ? 'on' : 'off';
    host.tell(`operator: standby ${node} ${value}`);
    this.ask(host, {
      kind: 'set-attribute',
      node,
      name: 'standby',
      value,
      lifetime: 'forever',
      user: 'simulated',
    });
  }

  #setTransient(host: SimulatedHost): void {
    const value = String(this.#last);
    this.ask(host, {
      kind: 'set-attribute',
      node: host.name,
      name: 'load',
      value,
      lifetime: 'reboot',
      user: 'simulated',
    });
  }

  #write(name: string, value: string): SimulatedOperatorWrite {
    const { agenda } = this.#stage;
    const write: SimulatedOperatorWrite = {
      name,
      value,
      askedAt: agenda.now(),
      outcome: 'open',
      answeredAt: undefined,
    };
    this.writes.push(write);
    return write;
  }
}

function describe(answer: OperatorAnswer): string {
  switch (answer.kind) {
    case 'receipt':
      return `version ${answer.receipt.version} stored on ${answer.receipt.storedOn.join(' ')}${answer.receipt.durable ? '' : ', not durable'}`;
    case 'outcome':
      return answer.text;
    case 'fault':
      return `${answer.fault.code}: ${answer.fault.message}`;
  }
}
