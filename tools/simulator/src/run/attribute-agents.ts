/**
 * Simulates agents that set attributes on their own node, as ping and DRBD do on each monitor, and tracks the accepted
 * values. A value must persist exactly as long as its node is a member and its host is up.
 */
import type { AttributeRequest } from '@holdfast/attributes';
import type { NodeName, Prng } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { OperatorAnswer } from '@holdfast/controller';
import { DAMPENED_ATTRIBUTE, DampeningChecker } from '../checks/dampening.ts';
import { between, type Host, type World } from '@holdfast/world';

type Value = string | undefined;

/**
 * The values that an attribute may currently have. More than one value is possible if a response was lost or the
 * cluster continued without the node.
 */
type Allowed = ReadonlySet<Value>;

type OpenRequest = { readonly key: string; readonly before: Allowed; readonly after: Allowed };

const NAMES = ['score', 'count', DAMPENED_ATTRIBUTE.name] as const;

export class AttributeAgents {
  readonly #world: World;
  readonly #hosts: readonly Host[];
  readonly #random: Prng;
  readonly #allowed = new Map<string, Allowed>();
  readonly #open = new Map<string, OpenRequest>();
  /** Number of times each node's attributes were cleared. */
  readonly #ends = new Map<NodeName, number>();
  /** The latest membership seen by each host. */
  readonly #members = new Map<NodeName, readonly number[]>();
  /** Nodes whose new daemon has not yet agreed on a view with other nodes. */
  readonly #returning = new Set<NodeName>();
  #last = 0;
  #isOver = false;

  constructor(world: World) {
    this.#world = world;
    this.#hosts = world.hosts;
    this.#random = world.random('attribute agents');
    const dampening = new DampeningChecker(world);
    world.on('stepped', ({ node, machine }) => {
      dampening.stepped(world.host(node), machine);
    });
    world.on('answered', ({ id, answer }) => {
      this.#answered(id, answer);
    });
    world.on('daemon-started', ({ node }) => {
      this.#began(node);
    });
    world.on('powered-off', ({ node }) => {
      this.#ended(node);
    });
    world.on('daemon-ended', ({ node, how }) => {
      if (how === 'left' || how === 'fenced') this.#ended(node);
    });
    world.on('membership', ({ node, membership }) => {
      if (membership.kind === 'regular') this.#membership(node, membership.members);
    });
    this.#writeLater();
  }

  #writeLater(): void {
    this.#world.queue.after(between(this.#random, 100, 3000), () => {
      if (this.#isOver) return;
      for (const host of this.#hosts) this.#write(host);
      this.#writeLater();
    });
  }

  end(): void {
    this.#isOver = true;
  }

  #answered(id: string, answer: OperatorAnswer): void {
    const open = this.#open.get(id);
    if (open === undefined) return;
    this.#open.delete(id);
    this.#allowed.set(open.key, answer.kind === 'fault' ? open.before : open.after);
  }

  /** Handles a daemon start. Requests that the previous daemon did not answer may or may not have been applied. */
  #began(name: NodeName): void {
    for (const [id, { key }] of this.#open) if (key.startsWith(`${name}/`)) this.#open.delete(id);
    this.#returning.add(name);
    const own = this.#hosts.find((host) => host.name === name)?.id ?? 0;
    for (const [other, members] of this.#members)
      if (other !== name && !members.includes(own)) this.#missed(name);
  }

  /** Handles a node that left or lost power. Its attributes are cleared and must not reappear. */
  #ended(name: NodeName): void {
    this.#ends.set(name, (this.#ends.get(name) ?? 0) + 1);
    this.#members.delete(name);
    for (const each of NAMES) this.#allowed.set(`${name}/${each}`, new Set([undefined]));
    for (const [id, { key }] of this.#open) if (key.startsWith(`${name}/`)) this.#open.delete(id);
  }

  #membership(name: NodeName, members: readonly number[]): void {
    this.#members.set(name, members);
    for (const other of this.#hosts)
      if (!members.includes(other.id) && this.#isReturning(other)) this.#missed(other.name);
  }

  /** Reports attributes that differ from their accepted values. Call this once the cluster has settled. */
  check({ status }: Cib): void {
    for (const [key, allowed] of this.#allowed) {
      const [node = '', name = ''] = key.split('/');
      const state = status.nodes.find((each) => each.name === node);
      const value = state?.transientAttributes[name];
      if (allowed.has(value)) continue;
      const isOld = name === 'score' && value !== undefined && !value.startsWith(this.#life(node));
      this.#world.report(
        isOld ? 'attribute-returned' : 'attribute-lost',
        `${name} on ${node} is ${value ?? 'not set'}; expected ${[...allowed].map((each) => each ?? 'not set').join(' or ')}`,
      );
    }
  }

  #write(host: Host): void {
    const name = NAMES[this.#random.below(NAMES.length)] ?? 'score';
    const drawn = this.#random.below(3);
    const key = `${host.name}/${name}`;
    const isBusy = [...this.#open.values()].some((open) => open.key === key);
    if (host.daemon === undefined || isBusy) return;
    const value = name === 'count' ? 'value++' : `${this.#life(host.name)}${drawn}`;
    const before = this.#allowed.get(key) ?? new Set<Value>([undefined]);
    const after = new Set<Value>(
      name === 'count' ? [...before].map((each) => String(Number(each ?? 0) + 1)) : [value],
    );
    const id = `attribute-${(this.#last += 1)}`;
    this.#allowed.set(key, new Set([...before, ...after]));
    this.#open.set(id, { key, before, after });
    const update: AttributeRequest = {
      ...{ kind: 'set', name: { exact: name }, node: host.name, value },
      ...(name === DAMPENED_ATTRIBUTE.name
        ? { delay: { ms: DAMPENED_ATTRIBUTE.delayMs, isForNewNames: false } }
        : {}),
    };
    host.request(id, { kind: 'update-attributes', update });
  }

  #life(node: string): string {
    return `${this.#ends.get(node as NodeName) ?? 0}.`;
  }

  /**
   * Returns true if a restarted node has not yet agreed on a view with other nodes. Until it does, the other nodes may
   * continue without it.
   */
  #isReturning({ name, daemon }: Host): boolean {
    if (!this.#returning.has(name)) return false;
    const view = daemon?.node.controller.view;
    if (view?.kind === 'agreed' && view.members.length > 1) this.#returning.delete(name);
    return this.#returning.has(name);
  }

  /** Records that the other nodes continued without this node, whose attributes may therefore have been cleared. */
  #missed(node: NodeName): void {
    for (const name of NAMES) {
      const key = `${node}/${name}`;
      this.#allowed.set(key, new Set([...(this.#allowed.get(key) ?? []), undefined]));
    }
  }
}
