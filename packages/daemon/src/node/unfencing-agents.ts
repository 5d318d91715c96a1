/** Finds the configured fence agents whose metadata requires unfencing (`automatic="1"` on the "on" action). */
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

function requiresUnfencing(metadata: string): boolean {
  if (!metadata.includes('automatic')) return false;
  const parsed = parseXml(metadata.replace(/<!DOCTYPE[^>]*>/, ''));
  const actions = parsed.ok ? firstChild(parsed.value, 'actions') : undefined;
  return (actions === undefined ? [] : childElements(actions, 'action')).some(
    ({ attributes }) =>
      attributes['name'] === 'on' && parseBoolean(attributes['automatic']) === true,
  );
}

export class UnfencingAgents {
  readonly #agents: Agents;
  readonly #times: typeof TIMES;
  readonly #listener: Listener;
  /** An agent that is `missing` is queried again periodically and when the configuration changes, but without a wait. */
  readonly #states = new Map<string, 'reading' | 'missing' | 'plain' | 'unfencing'>();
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
      if (state === undefined) this.#await(agent, read);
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
      const text = `the metadata of the fence agent ${agent} is not available on this node; until it is, its devices are unfenced only if they have provides=unfencing`;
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
    const state = xml === undefined ? 'missing' : requiresUnfencing(xml) ? 'unfencing' : 'plain';
    this.#states.set(agent, state);
    if (state === 'missing') this.#retryLater();
    if (state !== 'unfencing') return;
    const agents = [...this.#states].flatMap(([name, each]) => (each === state ? [name] : []));
    this.#listener.onFound({ kind: 'unfencing-agents', agents });
  }

  #retryLater(): void {
    this.#retry ??= setTimeout(() => {
      this.#retry = undefined;
      if (this.#configuration !== undefined) this.#readUnknown(this.#configuration);
    }, this.#times.retryMs).unref();
  }
}
