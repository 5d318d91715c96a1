/** A model of a pair with one main service, in which both daemons run the patch's state machine in virtual time. */
import assert from 'node:assert/strict';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import { isPatchRunning } from '@holdfast/crm-status';
import type { PatchState } from '@holdfast/ipc';
import { newPatchMemory, stepPatch } from '#src/patch/machine.js';
import type {
  CommandRun,
  PatchEffect,
  PatchFacts,
  PatchHost,
  PatchNode,
} from '#src/patch/protocol.js';

const TICK_MS = 500;
const TIME_MS = { move: 2000, boot: 30_000, restart: 3000, catchUp: 8000 };

export class ModelNode {
  readonly name: string;
  standby: PatchNode['standby'] = 'off';
  memory = newPatchMemory();
  upAt = 0;
  /** When its copy of the data is current again. */
  currentAt = 0;
  boots = 0;
  daemons = 0;
  runs = 0;
  run: CommandRun | undefined;
  runEndsAt = 0;
  isLocked = false;
  isBroken = false;
  hasServedPatched = false;
  host: Partial<PatchHost> = {};

  constructor(name: string) {
    this.name = name;
  }
}

export class PatchWorld {
  readonly one = new ModelNode('one');
  readonly two = new ModelNode('two');
  now = 0;
  patch: PatchState;
  banned: string | undefined;
  serving: ModelNode | undefined = this.two;
  moves = 0;
  /** Further services, which move at once and never fail. Each has the names of the nodes on which it has run. */
  readonly others = new Map<string, string[]>();
  #bannedResources: readonly string[] = [];
  downMs = 0;
  command = { ms: 10_000, code: 0, breaks: false };
  facts: Partial<PatchFacts> = {};
  /** Returns true if the node has crashed instead of performing the effect. */
  interrupt: (node: ModelNode, effect: PatchEffect) => boolean = () => false;
  #startedAt = 0;

  constructor(job: Partial<PatchState['job']> = {}) {
    const limits = { commandTimeoutMs: 600_000, waitTimeoutMs: 300_000, checkTimeoutMs: null };
    this.patch = {
      ...{ id: 'patch', attempt: 1, node: 'one', phase: 'ready' },
      job: { line: 'secret', forcesReboot: true, ...limits, ...job },
      turns: ['one', 'two'].map((node) => ({ node, result: 'pending', isDone: false })),
      ...{ moved: [], departure: null, waiting: null, failure: null, services: [], log: [] },
    };
  }

  get standbys(): readonly string[] {
    return [this.one, this.two].filter(({ standby }) => standby !== 'off').map(({ name }) => name);
  }

  peerOf(node: ModelNode): ModelNode {
    return node === this.one ? this.two : this.one;
  }

  until(isReached: () => boolean): void {
    for (const mayContinue = loopLimit('a patch', 10_000); !isReached() && mayContinue();)
      this.#tick();
  }

  pass(ms: number): void {
    const end = this.now + ms;
    this.until(() => this.now >= end);
  }

  finish(): PatchState {
    this.until(() => !isPatchRunning(this.patch));
    return this.patch;
  }

  resume(): PatchState {
    const { attempt, turns } = this.patch;
    const node = turns.find(({ isDone }) => !isDone)?.node ?? '';
    this.patch = { ...this.patch, attempt: attempt + 1, node, phase: 'resume', failure: null };
    return this.finish();
  }

  restartDaemon(node: ModelNode, awayMs = 0): void {
    Object.assign(node, {
      memory: newPatchMemory(),
      daemons: node.daemons + 1,
      upAt: this.now + awayMs,
    });
  }

  cutPower(node: ModelNode, awayMs = TIME_MS.boot): void {
    this.restartDaemon(node, awayMs);
    node.boots += 1;
    if (node.run?.outcome === 'running') node.run = { ...node.run, outcome: 'interrupted' };
  }

  #isUp(node: ModelNode): boolean {
    return this.now >= node.upAt;
  }

  #tick(): void {
    this.now += TICK_MS;
    for (const node of [this.one, this.two]) {
      this.#advance(node);
      this.#schedule();
      if (!this.#isUp(node)) continue;
      const input = { patch: this.patch, facts: this.#factsOf(node) };
      for (const effect of stepPatch(node.memory, input, this.now)) {
        if (this.interrupt(node, effect)) break;
        this.#perform(node, effect);
      }
    }
    if (!this.#isPlaced() || this.serving?.isBroken === true) this.downMs += TICK_MS;
    else if (this.serving?.run?.outcome === 'succeeded') this.serving.hasServedPatched = true;
  }

  #advance(node: ModelNode): void {
    if (node.standby !== 'off' || !this.#isUp(node)) node.currentAt = this.now + TIME_MS.catchUp;
    if (node.run?.outcome !== 'running' || this.now < node.runEndsAt) return;
    const { code, breaks } = this.command;
    node.run = {
      ...node.run,
      code,
      outcome: code === 0 ? 'succeeded' : 'failed',
      output: 'output',
    };
    node.isBroken = breaks;
  }

  #allowedFor(resource: string): readonly ModelNode[] {
    const banned = this.#bannedResources.includes(resource) ? this.banned : undefined;
    return [this.one, this.two].filter(
      (node) => this.#isUp(node) && node.standby === 'off' && node.name !== banned,
    );
  }

  #schedule(): void {
    for (const [resource, nodes] of this.others) {
      const names = this.#allowedFor(resource).map(({ name }) => name);
      if (!names.includes(nodes.at(-1) ?? '')) nodes.push(...names.slice(0, 1));
    }
    const allowed = this.#allowedFor('shop');
    const next = allowed.find((node) => node === this.serving) ?? allowed[0];
    if (next === this.serving) return;
    this.serving = next;
    this.#startedAt = this.now + TIME_MS.move;
    if (next !== undefined) this.moves += 1;
  }

  #isPlaced(): boolean {
    return this.serving !== undefined && this.now >= this.#startedAt;
  }

  #nodeFacts(node: ModelNode): PatchNode {
    const isServing = this.serving === node;
    const others = [...this.others].flatMap(([id, nodes]) =>
      nodes.at(-1) === node.name ? id : [],
    );
    return {
      ...{
        name: node.name,
        isPresent: this.#isUp(node),
        standby: node.standby,
        isActive: isServing,
      },
      roles: [...(isServing ? ['shop'] : []), ...others].map((resource) => ({
        resource,
        task: 'start',
      })),
      dataObstacle: this.now < this.peerOf(node).currentAt ? 'the data is behind' : undefined,
    };
  }

  #factsOf(node: ModelNode): PatchFacts {
    const [self, peer] = [this.#nodeFacts(node), this.#nodeFacts(this.peerOf(node))];
    const [isPlaced, isPassing] = [this.#isPlaced(), this.serving?.isBroken === false];
    const problem = isPlaced && isPassing ? undefined : 'shop does not respond';
    const nodes = this.serving === undefined ? [] : [this.serving.name];
    const text = self.dataObstacle ?? peer.dataObstacle;
    return {
      ...{
        self,
        peer,
        isIdle: isPlaced || nodes.length === 0,
        banned: this.banned,
        isShared: true,
      },
      services: [
        {
          name: 'shop',
          nodes,
          isPlaced,
          checks: isPassing ? 'passed' : 'failed',
          problem,
          isDefinite: true,
          checkTimeoutMs: 10_000,
        },
      ],
      obstacles: text === undefined ? [] : [{ code: 'agent-warning', text }],
      ...{
        connected: new Map(),
        failures: new Map(),
        maintenance: undefined,
        departureObstacle: undefined,
      },
      host: {
        ...{
          boot: `${node.boots}`,
          daemon: `${node.daemons}`,
          run: node.run,
          isBusy: isBusy(node),
        },
        ...{
          needsReboot: false,
          needsRestart: false,
          bootProblem: undefined,
          departure: undefined,
        },
        ...node.host,
      },
      ...this.facts,
    };
  }

  #perform(node: ModelNode, effect: PatchEffect): void {
    if (effect.kind === 'save') this.patch = effect.patch;
    else if (effect.kind === 'ban') {
      this.banned = effect.bans[0]?.node;
      this.#bannedResources = effect.bans.map(({ resource }) => resource);
    } else if (effect.kind === 'hold' || effect.kind === 'release') {
      (effect.node === 'one' ? this.one : this.two).standby =
        effect.kind === 'hold' ? 'patch' : 'off';
      this.banned = undefined;
      assert.ok(this.standbys.length < 2, 'both nodes are in standby');
    } else if (effect.kind !== 'examine') this.#changeHost(node, effect.kind);
  }

  #changeHost(node: ModelNode, kind: 'command' | 'reboot' | 'restart'): void {
    assert.ok(node.standby === 'patch' && this.serving !== node, `${kind} on a node that serves`);
    assert.ok(!isBusy(node), `${kind} under a package manager`);
    if (kind === 'reboot') this.cutPower(node);
    else if (kind === 'restart') this.restartDaemon(node, TIME_MS.restart);
    else {
      assert.ok(
        node === this.one || this.one.hasServedPatched,
        'the second node is patched before the trial',
      );
      node.runs += 1;
      node.run = { attempt: this.patch.attempt, outcome: 'running', code: undefined, output: '' };
      node.runEndsAt = this.now + this.command.ms;
    }
  }
}

function isBusy({ isLocked, run }: ModelNode): boolean {
  return isLocked || run?.outcome === 'running';
}
