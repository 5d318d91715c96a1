/**
 * Measures how long the addresses of a hot standby are unreachable during a move. The node that receives them connects to
 * each one: it reaches the previous node until the address is removed there, and then itself as soon as it is added.
 */
import type { RehearsalRound } from '@holdfast/ipc';
import { checkedHost } from './client-check.ts';
import type { RehearsalCluster } from './context.ts';

type Parts = Pick<RehearsalCluster, 'now' | 'sleep' | 'check' | 'situation'>;
type Port = { readonly target: string; passedAt: number | undefined; gapMs: number };
type Move = { readonly client: string; readonly ports: readonly Port[] };

const INTERVAL_MS = 20;
/** The attempts overlap, because one that was sent to the previous node may get no response. */
const ATTEMPT_MS = 200;
/** The duration of a longer move is exact enough. */
const WATCH_MS_MAX = 10_000;

export class AddressWatch {
  readonly #parts: Parts;
  readonly #targets: readonly string[];
  #move: Move | undefined;

  /** Tries one port of each address, and nothing if the round also moves anything else. */
  constructor(parts: Parts, { moves, checks }: Pick<RehearsalRound, 'moves' | 'checks'>) {
    const { hotAddresses = [] } = parts.situation();
    const isHot = moves.every(({ resource }) => hotAddresses.includes(resource));
    const ports = checks.map(({ target }) => target).filter((each) => each.startsWith('tcp://'));
    this.#parts = parts;
    this.#targets = isHot
      ? [...new Map(ports.map((each) => [checkedHost(each), each])).values()]
      : [];
  }

  /** Resolves when the move to `client` may begin. */
  async begin(client: string): Promise<void> {
    const ports = this.#targets.map((target) => ({ target, passedAt: undefined, gapMs: 0 }));
    const move = { client, ports };
    if (ports.length === 0 || !(await this.#tryAll(move))) return;
    this.#move = move;
    void this.#repeat(move);
  }

  /** Resolves with the longest time between two responses, or with undefined unless the whole move was seen. */
  async finish(): Promise<number | undefined> {
    const move = this.#move;
    this.cancel();
    if (move === undefined || !(await this.#tryAll(move))) return undefined;
    return Math.max(...move.ports.map(({ gapMs }) => gapMs));
  }

  cancel(): void {
    this.#move = undefined;
  }

  async #repeat(move: Move): Promise<void> {
    const { now, sleep } = this.#parts;
    const until = now() + WATCH_MS_MAX;
    while (this.#move === move) {
      if (now() < until) void this.#tryAll(move);
      else this.cancel();
      await sleep(INTERVAL_MS);
    }
  }

  async #tryAll({ client, ports }: Move): Promise<boolean> {
    const { check, now } = this.#parts;
    const results = ports.map(async (port) => {
      if ((await check(client, port.target, ATTEMPT_MS).catch(String)) !== null) return false;
      const at = now();
      port.gapMs = Math.max(port.gapMs, at - (port.passedAt ?? at));
      port.passedAt = at;
      return true;
    });
    return (await Promise.all(results)).every(Boolean);
  }
}
