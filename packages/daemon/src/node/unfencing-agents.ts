/** Reads from the metadata of the configured fence agents whether they switch power, and whether they need unfencing. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Note, note } from '@holdfast/base';
import {
  childElements,
  type Configuration,
  firstChild,
  parseBoolean,
  parseXml,
} from '@holdfast/cib';
import { everyFenceDevice } from '@holdfast/fencing';
import type { NodeInput } from '@holdfast/node';
import type { Runners } from '@holdfast/runners';

/** An agent that hangs must not keep the cluster from scheduling for longer than `waitMs`. */
const TIMES = { waitMs: 5000, retryMs: 10_000 };

type Agents = Pick<Runners, 'metadata' | 'isLoading' | 'loaded'>;
type Listener = {
  readonly onFound: (input: NodeInput) => void;
  readonly log: (entry: Note) => void;
};

/** An agent that cuts `access` leaves its target running. It has no reboot action, or the target must run its "on". */
type AgentKind = 'power' | 'access' | 'unfencing';

/** Returns undefined if the metadata lists no actions. */
function agentKind(metadata: string): AgentKind | undefined {
  const parsed = parseXml(metadata.replace(/<!DOCTYPE[^>]*>/, ''));
  const list = parsed.ok ? firstChild(parsed.value, 'actions') : undefined;
  if (list === undefined) return undefined;
  const actions = childElements(list, 'action').map(({ attributes }) => attributes);
  const on = actions.find(({ name }) => name === 'on') ?? {};
  if (parseBoolean(on['automatic'] ?? on['required']) === true) return 'unfencing';
  const hasReboot = actions.some(({ name }) => name === 'reboot');
  return hasReboot && parseBoolean(on['on_target']) !== true ? 'power' : 'access';
}

export class UnfencingAgents {
  readonly #agents: Agents;
  readonly #times: typeof TIMES;
  readonly #listener: Listener;
  /** An agent that is `missing` is queried again periodically and when the configuration changes, but without a wait. */
  readonly #states = new Map<string, 'reading' | 'missing' | AgentKind>();
  readonly #awaited = new Set<Promise<unknown>>();
  #configuration: Configuration | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(agents: Agents, listener: Listener, times = TIMES) {
    this.#agents = agents;
    this.#listener = listener;
    this.#times = times;
  }

  /** Starts to read the metadata of the agents that are new in the configuration. */
  update(configuration: Configuration): void {
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    this.#readUnknown(configuration);
  }

  #readUnknown(configuration: Configuration): void {
    for (const { agent } of everyFenceDevice(configuration).map(({ device }) => device)) {
      const state = this.#states.get(agent);
      if (state !== undefined && state !== 'missing') continue;
      this.#states.set(agent, 'reading');
      const read = this.#read(agent);
      if (state !== undefined) continue;
      this.#await(agent, read);
      this.#reportKinds();
    }
  }

  /** Calls `next` when the metadata of all new agents is known, which is usually at once. */
  whenKnown(next: () => void): void {
    if (this.#awaited.size === 0) next();
    else void Promise.all(this.#awaited).then(next);
  }

  #await(agent: string, read: Promise<void>): void {
    const limited = Promise.race([read, sleep(this.#times.waitMs, undefined, { ref: false })]);
    this.#awaited.add(limited);
    void limited.then(() => {
      this.#awaited.delete(limited);
      const state = this.#states.get(agent);
      if (state !== 'reading' && state !== 'missing') return;
      const text = `the metadata of the fence agent ${agent} is not available on this node; until it is, its devices are unfenced only if they have provides=unfencing, and a reboot switches them on again only if they have pcmk_switches_power=true`;
      this.#listener.log(note('warning', 'fence-metadata-missing', text));
    });
  }

  async #read(agent: string): Promise<void> {
    const query = (): Promise<string | undefined> => this.#agents.metadata(`stonith:${agent}`);
    let xml = await query();
    if (xml === undefined && this.#agents.isLoading()) {
      await this.#agents.loaded();
      xml = await query();
    }
    const state = agentKind(xml ?? '') ?? 'missing';
    this.#states.set(agent, state);
    if (state === 'missing') this.#retryLater();
    else this.#reportKinds();
    if (state !== 'unfencing') return;
    const agents = [...this.#states].flatMap(([name, each]) => (each === state ? [name] : []));
    this.#listener.onFound({ kind: 'unfencing-agents', agents });
  }

  #reportKinds(): void {
    const cuts = new Map<string, 'access' | 'unknown'>();
    for (const [agent, state] of this.#states)
      if (state !== 'power')
        cuts.set(agent, state === 'reading' || state === 'missing' ? 'unknown' : 'access');
    this.#listener.onFound({ kind: 'fence-agent-kinds', cuts });
  }

  #retryLater(): void {
    this.#retry ??= setTimeout(() => {
      this.#retry = undefined;
      if (this.#configuration !== undefined) this.#readUnknown(this.#configuration);
    }, this.#times.retryMs).unref();
  }
}
