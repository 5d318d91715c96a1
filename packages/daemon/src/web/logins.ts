/** Issues, lists, checks and ends the sessions of the dashboard. */
import { fail, note, type Note, ok, type Result, wallClockNow } from '@holdfast/base';
import type { Caller, Methods, RpcFault, WebSessionRecord } from '@holdfast/ipc';
import { isRestrictedCaller } from '../api/access/access.ts';
import { type WebScreen, WebScreens } from './screens.ts';
import { webRightsOf, type WebSession, WebSessions } from './sessions.ts';

export type WebLoginsParts = {
  readonly stateDirectory: string;
  /** A monotonic clock. */
  readonly now: () => number;
  readonly log: (entry: Note) => void;
  /** Returns the current identity of a user who has a socket, or undefined if the user has lost it. */
  readonly callerOf: (user: string) => Caller | undefined;
  /** Asks for a socket for a user. Returns false if the user cannot have one. */
  readonly invite: (user: string) => Promise<boolean>;
};

/** A valid session, and the identity with which its requests are checked. */
export type CheckedSession = { readonly caller: Caller; readonly record: WebSessionRecord };

const ROOT_ONLY: RpcFault = {
  code: 'forbidden',
  message: 'Permission denied: only root can manage screens and the sessions of other users.',
};

export class WebLogins {
  readonly screens: WebScreens;
  readonly #sessions: WebSessions;
  readonly #parts: WebLoginsParts;

  constructor(parts: WebLoginsParts) {
    this.#parts = parts;
    this.#sessions = new WebSessions(parts.now);
    this.screens = new WebScreens(parts.stateDirectory);
  }

  async login(
    { user, canWrite, screen }: Methods['web.login']['params'],
    caller: Caller,
  ): Promise<Result<string, RpcFault>> {
    if (canWrite && (caller.readOnly || screen !== undefined)) {
      const who = screen === undefined ? 'you have' : 'a screen has';
      const message = `Permission denied: ${who} read-only access; log in without --write.`;
      return fail({ code: 'forbidden', message });
    }
    if (caller.readOnly && caller.user === undefined)
      return fail(await this.#redirectToOwnSocket(user));
    const createdAtMs = wallClockNow();
    if (screen === undefined)
      return ok(this.#sessions.issueLink({ caller, name: user, canWrite, createdAtMs }));
    if (isRestrictedCaller(caller)) return fail(ROOT_ONLY);
    const token = await this.screens.add(screen, createdAtMs);
    if (token.ok) this.#log(`${user} created a token for the screen ${screen}`);
    return token;
  }

  /** Returns the number of sessions that were ended. */
  async logout(
    { user, isForAll, screen }: Methods['web.logout']['params'],
    caller: Caller,
  ): Promise<Result<number, RpcFault>> {
    if ((isForAll || screen !== undefined) && isRestrictedCaller(caller)) return fail(ROOT_ONLY);
    if (screen === undefined)
      return ok(this.#sessions.end((each) => isForAll || isOwnSession(each, user, caller)));
    const revoked = await this.screens.revoke(screen);
    if (!revoked.ok) return revoked;
    this.#log(`${user} revoked the token of the screen ${screen}`);
    return ok(1);
  }

  /** The socket that the group shares does not identify a user, so a session could outlive that user's membership. */
  async #redirectToOwnSocket(user: string): Promise<RpcFault> {
    return (await this.#parts.invite(user))
      ? {
          code: 'not-ready',
          message: `a login requires the personal socket of ${user}, which is being created; connect again as that user`,
        }
      : { code: 'forbidden', message: `Permission denied: ${user} is not a member of haclient.` };
  }

  endAllSessions(): void {
    this.#sessions.end(() => true);
  }

  list(user: string, caller: Caller): readonly WebSessionRecord[] {
    const isRoot = !isRestrictedCaller(caller);
    const shown = this.#sessions
      .list()
      .filter((each) => isRoot || isOwnSession(each, user, caller));
    return [
      ...shown.map((each) => this.#recordOf(each)),
      ...(isRoot ? this.screens.all.map(screenRecord) : []),
    ];
  }

  /** Returns the secret of the session that a token opens. The token of a screen is its own secret. */
  open(token: string): Methods['session.open']['result'] | undefined {
    const secret = this.#sessions.redeemLink(token) ?? (this.screens.find(token) && token);
    const session = secret === undefined ? undefined : this.check(secret, false)?.record;
    if (secret === undefined || session === undefined) return undefined;
    const { kind, name, canWrite } = session;
    const who = kind === 'screen' ? `the screen ${name}` : name;
    this.#log(`${who} logged in to the dashboard with ${canWrite ? 'write' : 'read-only'} access`);
    return { secret, session };
  }

  check(secret: string, isActivity: boolean): CheckedSession | undefined {
    const screen = this.screens.find(secret);
    if (screen !== undefined) return { caller: { readOnly: false }, record: screenRecord(screen) };
    const session = this.#sessions.find(secret);
    if (session === undefined) return undefined;
    // The user's groups may have changed since the login.
    const { user } = session.caller;
    const caller = user === undefined ? session.caller : this.#parts.callerOf(user.name);
    if (caller === undefined) return undefined;
    if (isActivity) this.#sessions.renew(session);
    return { caller, record: this.#recordOf(session) };
  }

  close(secret: string): void {
    const session = this.#sessions.find(secret);
    this.#sessions.end((each) => each === session);
  }

  #recordOf({ kind, name, caller, canWrite, createdAtMs, endsAt }: WebSession): WebSessionRecord {
    const endsInMs = Math.max(0, Math.round(endsAt - this.#parts.now()));
    return { kind, name, rights: webRightsOf(caller), canWrite, createdAtMs, endsInMs };
  }

  #log(text: string): void {
    this.#parts.log(note('info', 'web', text));
  }
}

function isOwnSession(session: WebSession, user: string, caller: Caller): boolean {
  return session.name === user && webRightsOf(session.caller) === webRightsOf(caller);
}

function screenRecord({ name, createdAtMs }: WebScreen): WebSessionRecord {
  return { kind: 'screen', name, rights: 'all', canWrite: false, createdAtMs, endsInMs: null };
}
