/** The names of the parameters that the configured agents declare as private. */
import { type Instant, instantAfter, milliseconds, monotonicNow } from '@holdfast/base';
import { cibAgentParameters, privateAgentParameters, type XmlElement } from '@holdfast/cib';
import type { Runners } from '@holdfast/runners';

/** After this time an agent's metadata is read again, in the background. */
const FRESH_FOR = milliseconds(60_000);
const WAIT_MS_MAX = 5000;

type Agents = Pick<Runners, 'queryMetadata'>;

export class PrivateParameters {
  readonly #agents: Agents;
  /**
   * A name stays private until the daemon exits, because earlier configurations still contain values for that
   * parameter.
   */
  readonly #names = new Set<string>();
  readonly #freshUntil = new Map<string, Instant>();
  /** Agents that have exceeded the wait. Later requests do not wait for them again. */
  readonly #slow = new Set<string>();
  readonly #pending = new Map<string, Promise<void>>();

  constructor(agents: Agents) {
    this.#agents = agents;
  }

  /**
   * Reads the metadata of the agents in `cib`. Waits only for agents whose metadata is not yet known, and only for a
   * limited time.
   */
  async load(cib: XmlElement): Promise<void> {
    const unknown: Promise<void>[] = [];
    for (const agent of cibAgentParameters(cib).keys()) {
      const until = this.#freshUntil.get(agent);
      if (until !== undefined && monotonicNow() < until) continue;
      const read = this.#pending.get(agent) ?? this.#startReading(agent);
      if (until === undefined && !this.#slow.has(agent)) unknown.push(read);
    }
    await Promise.all(unknown);
  }

  /** All parameters of an agent count as private until its metadata has been read. */
  namesIn(cib: XmlElement): readonly string[] {
    const unknown = [...cibAgentParameters(cib)].filter(([agent]) => !this.#freshUntil.has(agent));
    return [...this.#names, ...unknown.flatMap(([, names]) => [...names])];
  }

  #startReading(agent: string): Promise<void> {
    const limited = new Promise<void>((resolve) => {
      const timer = setTimeout(() => {
        this.#slow.add(agent);
        resolve();
      }, WAIT_MS_MAX).unref();
      const finish = (): void => {
        clearTimeout(timer);
        this.#pending.delete(agent);
        resolve();
      };
      this.#read(agent).then(finish, finish);
    });
    this.#pending.set(agent, limited);
    return limited;
  }

  async #read(agent: string): Promise<void> {
    const xml = await this.#agents.queryMetadata(agent);
    if (!xml.ok) return;
    for (const name of privateAgentParameters(xml.value)) this.#names.add(name);
    this.#freshUntil.set(agent, instantAfter(monotonicNow(), FRESH_FOR));
  }
}
