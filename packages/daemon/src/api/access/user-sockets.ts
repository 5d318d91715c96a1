/**
 * Sockets for users other than root: a read-only one for the `haclient` group, one for the cluster's own user, and
 * one for each member of that group if ACLs are enabled or the member has logged in to the dashboard. A socket only identifies the caller; permissions are
 * checked on every request.
 */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, type Milliseconds, milliseconds, note } from '@holdfast/base';
import { aclUserNames, clusterOption } from '@holdfast/cib';
import {
  type Caller,
  type Handler,
  serve,
  type Server,
  serveToolSocket,
  type SocketOwner,
  socketPathFor,
  type ToolSocketHandler,
} from '@holdfast/ipc';
import { readNodeMachine } from '@holdfast/node';
import { type HostAccount, hostAccount, hostGroup, hostUserId } from './host-accounts.ts';
import type { NodeDriver } from '../../node/driver.ts';
import type { DaemonPaths } from '../../config/paths.ts';

/** Members of this group may read the cluster's state, and ACLs can grant them further permissions. */
export const CLUSTER_GROUP = 'haclient';
/** Pacemaker's own user, to which ACLs do not apply. */
const CLUSTER_USER = 'hacluster';

const LOOK_EVERY: Milliseconds = milliseconds(1000);
/** Polling interval for the host's users and groups, which change without notification. */
const ACCOUNTS_EVERY: Milliseconds = milliseconds(60_000);
const USERS_MAX = 256;

type UserSocketsParts = {
  readonly paths: DaemonPaths;
  readonly world: NodeDriver;
  readonly api: Handler;
  readonly tools: ToolSocketHandler;
};

/** The users who get a socket in addition to the members of the group, who all get one if ACLs are enabled. */
type NamedUsers = { readonly hasAcls: boolean; readonly names: readonly string[] };

type Wanted = {
  /** The suffix of the socket's file name: a UID, or `read`. */
  readonly who: number | 'read';
  readonly holder: SocketOwner;
  readonly caller: Caller;
};

/** Keeps a timer running until `close` is called. */
export class UserSockets {
  readonly #parts: UserSocketsParts;
  readonly #open = new Map<string, readonly Server[]>();
  #callers: readonly Caller[] = [];
  /** The members that have asked for a socket in order to log in to the dashboard. */
  readonly #invited = new Set<string>();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;
  /**
   * Pending while sockets are being opened. `close` waits for this, because a socket that opened after `close` would
   * keep the process alive.
   */
  #opening: Promise<void> | undefined;
  /** The `NamedUsers` for which the sockets were last updated, as JSON. */
  #names = '';
  #comparedAt = 0;

  constructor(parts: UserSocketsParts) {
    this.#parts = parts;
  }

  /** Starts serving, after removing stale sockets left by a crashed daemon. */
  async begin(): Promise<void> {
    const { run } = this.#parts.paths;
    const left = (await readdir(run)).filter((name) =>
      /^(holdfast|tools)-(\d+|read)\.sock$/.test(name),
    );
    await Promise.all(left.map((name) => rm(join(run, name), { force: true })));
    // Do not wait: a hung directory service must not block the node's startup.
    void this.#compare(this.#namesInForce()).then(() => {
      this.#wait();
    });
  }

  /** Returns the identity of a user who has a socket. */
  callerOf(name: string): Caller | undefined {
    return this.#callers.find(({ user }) => user?.name === name);
  }

  /** Gives the user a socket within about a second. Returns false if the user is not a member of the group. */
  async invite(name: string): Promise<boolean> {
    const isMember = (await hostAccount(name))?.groups.includes(CLUSTER_GROUP) === true;
    if (isMember && this.#invited.size < USERS_MAX) this.#invited.add(name);
    this.#names = '';
    return isMember;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#opening;
    const servers = [...this.#open.values()].flat();
    this.#open.clear();
    await Promise.all(servers.map((server) => server.close()));
  }

  #wait(): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      void this.#look().then(() => {
        this.#wait();
      });
    }, LOOK_EVERY);
    this.#timer.unref();
  }

  async #look(): Promise<void> {
    const names = this.#namesInForce();
    const isOld = this.#parts.world.now() - this.#comparedAt >= ACCOUNTS_EVERY;
    if (JSON.stringify(names) !== this.#names || isOld) await this.#compare(names);
  }

  #namesInForce(): NamedUsers {
    const { cib, root } = readNodeMachine(this.#parts.world.parts.node);
    const hasAcls = clusterOption(cib.configuration, 'enable-acl');
    return { hasAcls, names: [...(hasAcls ? aclUserNames(root) : []), ...this.#invited] };
  }

  async #compare(names: NamedUsers): Promise<void> {
    this.#names = JSON.stringify(names);
    this.#comparedAt = this.#parts.world.now();
    const wanted = new Map(
      (await wantedSockets(names)).map((each) => [JSON.stringify(each), each] as const),
    );
    if (this.#isClosed) return;
    this.#callers = [...wanted.values()].map(({ caller }) => caller);
    const gone = [...this.#open].filter(([key]) => !wanted.has(key));
    for (const [key, servers] of gone) {
      this.#open.delete(key);
      await Promise.all(servers.map((server) => server.close()));
    }
    this.#opening = this.#serveMissing(wanted);
    await this.#opening;
  }

  async #serveMissing(wanted: ReadonlyMap<string, Wanted>): Promise<void> {
    for (const [key, each] of wanted)
      if (!this.#isClosed && !this.#open.has(key)) await this.#serve(key, each);
  }

  async #serve(key: string, { who, holder, caller }: Wanted): Promise<void> {
    const { paths, api, tools, world } = this.#parts;
    const servers: Server[] = [];
    this.#open.set(key, servers);
    try {
      const path = socketPathFor(paths.socket, who);
      servers.push(await serve({ path, handler: api, caller, ...holder }));
      const toolPath = socketPathFor(paths.toolSocket, who);
      servers.push(await serveToolSocket({ path: toolPath, handler: tools, caller, ...holder }));
    } catch (cause) {
      // Creating the socket will be retried at the next account lookup.
      this.#open.delete(key);
      await Promise.all(servers.map((server) => server.close()));
      const words = errorMessage(cause);
      const name = caller.user?.name ?? (who === 'read' ? CLUSTER_GROUP : CLUSTER_USER);
      world.parts.log.write(
        note('error', 'user-socket', `could not create the socket for ${name}: ${words}`),
      );
    }
  }
}

/** Returns the sockets that should exist. */
async function wantedSockets({ hasAcls, names }: NamedUsers): Promise<readonly Wanted[]> {
  const [own, group] = await Promise.all([hostUserId(CLUSTER_USER), hostGroup(CLUSTER_GROUP)]);
  const always: readonly Wanted[] = [
    ...(group === undefined
      ? []
      : [{ who: 'read', holder: { group: group.gid }, caller: { readOnly: true } } as const]),
    ...(own === undefined
      ? []
      : [{ who: own, holder: { owner: own }, caller: { readOnly: false } }]),
  ];
  const members = hasAcls ? (group?.members ?? []) : [];
  const known = [...new Set([...names, ...members])];
  const accounts: HostAccount[] = [];
  for (const name of known.slice(0, USERS_MAX)) {
    const account = await hostAccount(name);
    const isUser = account !== undefined && account.uid !== 0 && account.uid !== own;
    if (isUser && account.groups.includes(CLUSTER_GROUP)) accounts.push(account);
  }
  return [
    ...always,
    ...accounts.map(({ uid, name, groups }) => ({
      who: uid,
      holder: { owner: uid },
      caller: { readOnly: !hasAcls, user: { name, groups } },
    })),
  ];
}
