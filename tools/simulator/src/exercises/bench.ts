/** The means with which an exercise drives a cluster and compares the outcome with its expectations. */
import type { Prng } from '@holdfast/base';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import type { QuorumAsk } from '@holdfast/quorum';
import { type Host, pick, type World, type WorldEvent, type WorldEventKind } from '@holdfast/world';
import { activityProblem } from '../checks/converged.ts';
import type { EditOptions } from '../run/operator.ts';
import { type CibEdit, replaceWithDesign } from '../steps/cib-edits.ts';
import type { Stage } from '../steps/step-kind.ts';
import { ControlledAgents } from './controlled-agents.ts';

export type Exercise = (bench: Bench) => void;

/** Ends an exercise after a check has reported a violation. */
export class ExerciseFailure extends Error {}

/** Ends an exercise so that random faults can act on its state. */
class Interruption extends Error {}

/** Enough for a monitor, several slow calculations of the scheduler, and a few operations. */
export const REACTION_MS = 25_000;
/** Enough to fence a node, and for that node to rejoin. */
export const FAILOVER_MS = 90_000;
const POLL_MS = 50;
const REST_MS = 2000;

export class Bench {
  readonly stage: Stage;
  readonly world: World;
  readonly random: Prng;
  readonly agents: ControlledAgents;
  /** Two different hosts, chosen at random. */
  readonly one: Host;
  readonly other: Host;
  /** The nodes that may be fenced or reset. */
  readonly expendable: Set<string>;
  readonly #name: string;
  #phase: 'running' | 'interrupted' | 'over' = 'running';
  #interruptAt = Infinity;

  constructor(stage: Stage, name: string, expendable: Set<string>) {
    this.stage = stage;
    this.world = stage.world;
    this.random = stage.world.random(`exercise ${name}`);
    this.expendable = expendable;
    this.#name = name;
    this.one = pick(this.random, this.world.hosts);
    this.other = pick(this.random, this.except(this.one));
    this.agents = new ControlledAgents(this.world);
    this.on('powered-off', ({ node }) => {
      this.expect(expendable.has(node), `${node} stays up`, 'needless-fence');
    });
  }

  /** Listens until the exercise ends or is interrupted. */
  on<Kind extends WorldEventKind>(kind: Kind, listener: (event: WorldEvent<Kind>) => void): void {
    this.world.on(kind, (event) => {
      if (this.#phase === 'running') listener(event);
    });
  }

  /** Listens also during the faults that follow an interruption. */
  always<Kind extends WorldEventKind>(
    kind: Kind,
    listener: (event: WorldEvent<Kind>) => void,
  ): void {
    this.world.on(kind, (event) => {
      if (this.#phase !== 'over') listener(event);
    });
  }

  /** Runs the exercise for at most this long. Afterward, only the listeners of `always` remain. */
  interrupt(exercise: Exercise, afterMs: number): void {
    this.#interruptAt = this.world.now() + afterMs;
    try {
      exercise(this);
    } catch (cause) {
      if (!(cause instanceof Interruption)) throw cause;
    }
    this.#phase = 'interrupted';
  }

  isRunning(): boolean {
    return this.#phase === 'running';
  }

  /** Returns a list to which all further events of this kind are added. */
  collect<Kind extends WorldEventKind>(kind: Kind): readonly WorldEvent<Kind>[] {
    const events: WorldEvent<Kind>[] = [];
    this.on(kind, (event) => events.push(event));
    return events;
  }

  end(): void {
    this.#phase = 'over';
  }

  expect(isMet: boolean, what: string, checker: string = this.#name): void {
    if (isMet) return;
    this.world.report(checker, `expected that ${what}`);
    if (this.#phase !== 'interrupted') throw new ExerciseFailure();
  }

  run(lengthMs: number): void {
    if (!this.world.run(Math.min(lengthMs, this.#interruptAt - this.world.now())))
      throw new ExerciseFailure();
    if (this.world.now() >= this.#interruptAt) throw new Interruption();
  }

  /** Advances time until the condition is met. Returns false if the limit is reached first. */
  waitFor(isMet: () => boolean, limitMs: number = REACTION_MS): boolean {
    const end = this.world.now() + limitMs;
    while (!isMet()) {
      if (this.world.now() >= end) return false;
      this.run(POLL_MS);
    }
    return true;
  }

  eventually(what: string, isMet: () => boolean, limitMs: number = REACTION_MS): void {
    this.expect(this.waitFor(isMet, limitMs), `${what} within ${limitMs} ms`);
  }

  throughout(what: string, isMet: () => boolean, lengthMs: number = REACTION_MS): void {
    this.expect(!this.waitFor(() => !isMet(), lengthMs), `${what} for ${lengthMs} ms`);
  }

  /** Waits until only held operations remain. */
  settle(): void {
    let busyAt = this.world.now();
    const isAtRest = (): boolean => {
      const isHolding = this.agents.isHolding();
      if (
        !this.#isOneView() ||
        this.agents.isBusy() ||
        (!isHolding && activityProblem(this.world) !== undefined)
      )
        busyAt = this.world.now();
      return this.world.now() - busyAt >= (isHolding ? 4 * REST_MS : REST_MS);
    };
    this.eventually('the cluster settles', isAtRest, FAILOVER_MS);
  }

  except(host: Host): readonly Host[] {
    return this.world.hosts.filter((each) => each !== host);
  }

  members(): readonly Host[] {
    return this.world.hosts.filter(({ daemon }) => daemon !== undefined);
  }

  dc(): Host {
    return (
      this.members().find(
        ({ id, daemon }) => daemon?.node.controller.replica.seniority[0] === id,
      ) ?? this.one
    );
  }

  /** Returns the first host on which the resource is healthy. */
  owner(resource: string): Host | undefined {
    return this.world.hosts.find(({ services }) => services.get(resource)?.isHealthy === true);
  }

  expectOn(resource: string, host: Host, limitMs: number = REACTION_MS): void {
    this.eventually(
      `${resource} runs on ${host.name}`,
      () => this.owner(resource) === host,
      limitMs,
    );
  }

  expectElsewhere(resource: string, host: Host, limitMs: number = REACTION_MS): void {
    this.eventually(
      `${resource} runs on a node other than ${host.name}`,
      () => (this.owner(resource) ?? host) !== host,
      limitMs,
    );
  }

  request(
    request: OperatorRequest | QuorumAsk,
    host: Host = pick(this.random, this.members()),
  ): OperatorAnswer {
    return this.#answer((onAnswer) => {
      this.stage.operator.send(host, JSON.stringify(request), request, onAnswer);
    });
  }

  /** Commits the edits as one change. */
  commit(description: string, edits: readonly CibEdit[], options: EditOptions = {}): void {
    const change: CibEdit = (cib) => edits.reduce((root, edit) => edit(root), cib);
    const { kind } = this.#answer((onAnswer) => {
      this.stage.operator.edit(pick(this.random, this.members()), description, change, {
        ...options,
        onAnswer,
      });
    });
    this.expect(kind !== 'fault', 'the change is accepted');
  }

  configure(description: string, ...edits: CibEdit[]): void {
    this.commit(description, edits);
    this.settle();
  }

  restoreConfiguration(): void {
    const { world, cluster } = this.stage;
    this.commit('restore the designed configuration', [replaceWithDesign(cluster)], {
      isReplacement: true,
    });
    this.settle();
    for (const { name, services } of world.hosts)
      this.expect(services.active().length === 0, `the deleted services stop on ${name}`);
  }

  stop(host: Host): void {
    this.stage.operator.send(host, 'stop the daemon', { kind: 'stop' });
    this.eventually(`${host.name} leaves`, () => host.daemon === undefined, FAILOVER_MS);
    this.settle();
  }

  /** Starts every daemon that is not running. */
  startAll(): void {
    const isComplete = (): boolean => {
      for (const host of this.world.hosts) host.startDaemon();
      return this.members().length === this.world.hosts.length;
    };
    this.eventually('every daemon starts', isComplete, FAILOVER_MS);
    this.settle();
  }

  /** Restarts a daemon as after a crash. Returns false if its peers were quicker, and have fenced the node. */
  restart(host: Host): boolean {
    this.expendable.add(host.name);
    host.crashDaemon();
    host.startDaemon();
    const { daemon } = host;
    this.settle();
    this.startAll();
    this.expendable.delete(host.name);
    return host.daemon === daemon;
  }

  #answer(send: (onAnswer: (answer: OperatorAnswer) => void) => void): OperatorAnswer {
    const answers: OperatorAnswer[] = [];
    send((answer) => answers.push(answer));
    this.eventually('the request is answered', () => answers.length > 0, FAILOVER_MS);
    return answers[0] as OperatorAnswer;
  }

  #isOneView(): boolean {
    const members = this.members();
    return members.every(({ daemon }) => {
      const view = daemon?.node.controller.view;
      return (
        daemon?.isCurrent() === true &&
        view?.kind === 'agreed' &&
        view.members.length === members.length
      );
    });
  }
}
