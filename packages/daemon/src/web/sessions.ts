/**
 * The one-time links and sessions of the dashboard. They are kept in memory, by the hash of their secret, and end when
 * the daemon restarts. Expired entries are removed on access, so an idle daemon runs no timer for them.
 */
import { createHash, randomBytes } from 'node:crypto';
import type { Caller } from '@holdfast/ipc';

const LINK_MS = 60_000;
const IDLE_MS = 30 * 60_000;
const LIFETIME_MS = 12 * 60 * 60_000;
/** A further login ends the owner's oldest session, so that no user can displace those of another. */
const SESSIONS_PER_OWNER_MAX = 32;

export type WebLogin = {
  /** The identity of the socket on which the link was requested. */
  readonly caller: Caller;
  readonly name: string;
  readonly canWrite: boolean;
  /** The wall-clock time of the request. */
  readonly createdAtMs: number;
};

export type WebSession = WebLogin & {
  readonly kind: 'link' | 'session';
  readonly lifetimeEndsAt: number;
  endsAt: number;
};

export function newWebSecret(): string {
  return randomBytes(32).toString('base64url');
}

export function hashWebSecret(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

/** Returns a value that is equal for callers who have the same rights. */
export function webRightsOf({ readOnly, user }: Caller): string {
  if (user !== undefined) return `user:${user.name}`;
  return readOnly ? 'group' : 'all';
}

export class WebSessions {
  readonly #byHash = new Map<string, WebSession>();
  readonly #now: () => number;

  /** `now` is a monotonic clock. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Returns the token of a new link. */
  issueLink(login: WebLogin): string {
    const rights = webRightsOf(login.caller);
    const own = this.list().filter(({ caller }) => webRightsOf(caller) === rights);
    if (own.length >= SESSIONS_PER_OWNER_MAX) this.end((each) => each === own[0]);
    return this.#add(login, 'link', LINK_MS);
  }

  /** Returns the secret of a new session, or undefined if the link is unknown, expired or already used. */
  redeemLink(token: string): string | undefined {
    const link = this.#find(token, 'link');
    if (link === undefined) return undefined;
    this.#byHash.delete(hashWebSecret(token));
    return this.#add(link, 'session', IDLE_MS);
  }

  find(secret: string): WebSession | undefined {
    return this.#find(secret, 'session');
  }

  /** Restarts the idle timeout. */
  renew(session: WebSession): void {
    session.endsAt = Math.min(session.lifetimeEndsAt, this.#now() + IDLE_MS);
  }

  /** Returns the valid links and sessions, oldest first. */
  list(): readonly WebSession[] {
    this.end(({ endsAt }) => endsAt <= this.#now());
    return [...this.#byHash.values()];
  }

  /** Ends the matching links and sessions, and returns their number. */
  end(matches: (session: WebSession) => boolean): number {
    const before = this.#byHash.size;
    for (const [hash, session] of this.#byHash) if (matches(session)) this.#byHash.delete(hash);
    return before - this.#byHash.size;
  }

  #add(login: WebLogin, kind: WebSession['kind'], validMs: number): string {
    const secret = newWebSecret();
    const now = this.#now();
    const times = { endsAt: now + validMs, lifetimeEndsAt: now + LIFETIME_MS };
    this.#byHash.set(hashWebSecret(secret), { ...login, kind, ...times });
    return secret;
  }

  #find(secret: string, kind: WebSession['kind']): WebSession | undefined {
    const found = this.#byHash.get(hashWebSecret(secret));
    return found?.kind === kind && found.endsAt > this.#now() ? found : undefined;
  }
}
