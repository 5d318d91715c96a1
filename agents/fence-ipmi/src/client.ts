/**
 * Manages the sessions with one BMC. The cluster's periodic queries share a session, so that they do not fill the
 * BMC's log with logins. Two rules keep that session from harming fencing:
 *
 * - Fencing never uses it. A BMC that has restarted ignores an old session without an error, which would cost a
 *   timeout. Fencing logs it out without waiting, which frees its slot, and logs in again.
 * - It is kept only if a second login succeeds while it is open. All nodes do this, so together they never hold the
 *   last slot of the BMC or of the user, not even when one of them dies without logging out.
 */
import { ok, type Result } from '@holdfast/base';
import { within } from '@holdfast/base/time-limit';
import {
  type BmcAddress,
  type IpmiFault,
  type IpmiLogin,
  type IpmiSession,
  openIpmiSession,
  withIpmiSession,
} from '@holdfast/ipmi';

/** After this time, the second login is repeated, to notice a changed password or fewer free slots. */
const RENEWAL_MS = 900_000;
/** An unused session is closed well before the 60 s after which IPMI lets it expire. */
const IDLE_MS = 25_000;
const MIN_PATIENCE_MS = 300;

type Outcome<Value> = Promise<Result<Value, IpmiFault>>;
type Work<Value> = (session: IpmiSession) => Outcome<Value>;
type Caller = { readonly signal: AbortSignal; readonly monotonicNow: () => number };

type KeptSession = {
  readonly session: IpmiSession;
  readonly idleTimer: NodeJS.Timeout;
  /** How long to wait for a response before a new login is the faster choice. */
  readonly patienceMs: number;
};

const clients = new Map<string, BmcClient>();

export function bmcClient(address: BmcAddress, login: IpmiLogin, nowMs: number): BmcClient {
  for (const [key, { usedAtMs }] of clients) if (nowMs - usedAtMs > RENEWAL_MS) clients.delete(key);
  const key = JSON.stringify([address, login]);
  const client = clients.get(key) ?? new BmcClient(address, login);
  client.usedAtMs = nowMs;
  clients.set(key, client);
  return client;
}

class BmcClient {
  usedAtMs = 0;
  readonly #address: BmcAddress;
  readonly #login: IpmiLogin;
  #kept: KeptSession | undefined;
  /** The suite of the last login. It is offered first, because a BMC may ignore the other one. */
  #suite: number | undefined;
  #polledAtMs = -Infinity;
  #renewAtMs = -Infinity;
  /** False from the time a session is kept until it is reused, so that a futile attempt is not repeated. */
  #mayKeep = true;

  constructor(address: BmcAddress, login: IpmiLogin) {
    this.#address = address;
    this.#login = login;
  }

  /** Runs `work` in a new session. */
  fence<Value>(work: Work<Value>, { signal }: Caller): Outcome<Value> {
    if (this.#kept !== undefined) this.#mayKeep = true;
    this.#polledAtMs = -Infinity;
    this.#release(this.#kept);
    return this.#runOnce(work, signal);
  }

  /** Runs `work` in a new session, which tests the login. The kept session is closed only if it may be in the way. */
  async monitor<Value>(work: Work<Value>, { signal }: Caller): Outcome<Value> {
    const kept = this.#kept;
    const outcome = this.#runOnce(work, signal);
    if (kept !== undefined && (await within(outcome, kept.patienceMs))?.ok !== true)
      this.#release(kept);
    return outcome;
  }

  /** Runs `work` in the kept session, or in a new one if that fails. `work` must only read. */
  async poll<Value>(work: Work<Value>, caller: Caller): Outcome<Value> {
    const nowMs = caller.monotonicNow();
    const isRenewal = nowMs >= this.#renewAtMs;
    if (isRenewal) {
      this.#renewAtMs = nowMs + RENEWAL_MS;
      this.#mayKeep = true;
    }
    const kept = this.#kept;
    if (kept !== undefined) {
      kept.idleTimer.refresh();
      const outcome = await within(kept.session.run(work, caller.signal), kept.patienceMs);
      if (outcome?.ok === true) {
        this.#polledAtMs = nowMs;
        this.#mayKeep = true;
        if (isRenewal) void this.#checkSpareSlot(kept);
        return outcome;
      }
      this.#release(kept);
    }
    return this.#runAndKeep(work, caller);
  }

  #runOnce<Value>(work: Work<Value>, signal: AbortSignal): Outcome<Value> {
    const noteSuite: Work<Value> = (session) => {
      this.#suite = session.suite;
      return work(session);
    };
    return withIpmiSession(this.#address, this.#fastestLogin(), noteSuite, signal);
  }

  async #runAndKeep<Value>(work: Work<Value>, caller: Caller): Outcome<Value> {
    const startedAtMs = caller.monotonicNow();
    const opened = await openIpmiSession(this.#address, this.#fastestLogin());
    if (!opened.ok) return opened;
    const session = opened.value;
    this.#suite = session.suite;
    try {
      const outcome = await session.run(work, caller.signal);
      // A process that queries only once would leave its session behind.
      const isPeriodic = startedAtMs - this.#polledAtMs < IDLE_MS;
      this.#polledAtMs = startedAtMs;
      if (outcome.ok && isPeriodic && this.#mayKeep && this.#kept === undefined)
        this.#keep(session, MIN_PATIENCE_MS + 2 * (caller.monotonicNow() - startedAtMs));
      return outcome;
    } finally {
      if (this.#kept?.session !== session) await session.close();
    }
  }

  #keep(session: IpmiSession, patienceMs: number): void {
    const idleTimer = setTimeout(() => {
      this.#release(kept);
    }, IDLE_MS).unref();
    const kept: KeptSession = { session, idleTimer, patienceMs };
    this.#kept = kept;
    this.#mayKeep = false;
    void this.#checkSpareSlot(kept);
  }

  async #checkSpareSlot(kept: KeptSession): Promise<void> {
    const login = this.#fastestLogin();
    const brief = { ...login, suites: login.suites.slice(0, 1), loginMs: kept.patienceMs };
    const spare = await withIpmiSession(this.#address, brief, () => Promise.resolve(ok(undefined)));
    if (spare.ok) return;
    this.#mayKeep = false;
    this.#release(kept);
  }

  #release(kept: KeptSession | undefined): void {
    if (kept === undefined || kept !== this.#kept) return;
    this.#kept = undefined;
    clearTimeout(kept.idleTimer);
    kept.session.cancel();
    void kept.session.close();
  }

  #fastestLogin(): IpmiLogin {
    const rank = ({ id }: { readonly id: number }): number => (id === this.#suite ? 0 : 1);
    return { ...this.#login, suites: this.#login.suites.toSorted((a, b) => rank(a) - rank(b)) };
  }
}
