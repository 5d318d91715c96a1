/** The daemon's side of the web process: its socket, which exists only while the process is enabled, and its logins. */
import { hostname } from 'node:os';
import { errorMessage, fail, note, ok, type Result, wallClockNow } from '@holdfast/base';
import { readCibVersion, staleCibBase } from '@holdfast/cib';
import { type Handler, type RpcFault, serve, type Server, socketPathFor } from '@holdfast/ipc';
import {
  readHeartbeatSettings,
  readWebSettings,
  WEB_USER,
  webOrigin,
  maintainWebCertificate,
  WEB_CERTIFICATE_RENEWED,
  type WebSettings,
} from '@holdfast/web-settings';
import { hostUserId } from '../api/access/host-accounts.ts';
import { reportDashboard } from '../members/dashboards.ts';
import type { DaemonPaths } from '../config/paths.ts';
import type { NodeDriver } from '../node/driver.ts';
import { WebLogins, type WebLoginsParts } from './logins.ts';
import { webSocketHandler } from './socket-handler.ts';

type WebServiceParts = {
  readonly paths: DaemonPaths;
  readonly world: NodeDriver;
  readonly api: Handler;
} & Pick<WebLoginsParts, 'callerOf' | 'invite'>;

const CERTIFICATE_CHECK_MS = 3_600_000;
const REFRESH_MS = 30_000;
const MEBIBYTE = 1024 * 1024;
/** The web process needs one connection for each of its threads. */
const LIMITS = { clientsMax: 16, heldBytesMax: 8 * MEBIBYTE, unreadBytesMax: 64 * MEBIBYTE };

export class WebService {
  readonly logins: WebLogins;
  readonly #parts: WebServiceParts;
  #server: Server | undefined;
  #timers: readonly NodeJS.Timeout[] = [];
  #hasMetrics = false;
  #isClosed = false;
  /** Serializes reloads, and lets `close` wait for a socket that is being opened. */
  #reloading: Promise<unknown> = Promise.resolve();

  constructor(parts: WebServiceParts) {
    const { paths, world, callerOf, invite } = parts;
    this.#parts = parts;
    this.logins = new WebLogins({
      stateDirectory: paths.state,
      now: () => world.now(),
      log: world.parts.log.write,
      callerOf,
      invite,
    });
  }

  get isEnabled(): boolean {
    return this.#server !== undefined;
  }

  /** Applies the settings file. Errors are logged as well as returned. */
  reload(): Promise<Result<void, RpcFault>> {
    const reloaded = this.#reloading.then(async (): Promise<Result<void, RpcFault>> => {
      const message = await this.#apply().catch(errorMessage);
      if (message === undefined) return ok(undefined);
      this.#parts.world.parts.log.write(note('warning', 'web', message));
      return fail({ code: 'failed', message });
    });
    this.#reloading = reloaded;
    return reloaded;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#reloading;
    for (const timer of this.#timers) clearInterval(timer);
    await this.#server?.close();
  }

  /** Returns an error message, or undefined on success. */
  async #apply(): Promise<string | undefined> {
    const settings = await readWebSettings(this.#parts.paths.root);
    if (!settings.ok) return settings.fault;
    const heartbeat = await readHeartbeatSettings(this.#parts.paths.root);
    this.#hasMetrics =
      settings.value.metrics !== null || (heartbeat.ok && heartbeat.value !== undefined);
    for (const timer of this.#timers) clearInterval(timer);
    if (settings.value.enabled && !this.#isClosed) {
      // Otherwise a wall screen that is waiting for the socket would be told that its token is invalid.
      const screensFault = await this.logins.screens.load();
      this.#server ??= await this.#serve();
      this.#timers = [
        setInterval(
          () => void this.#checkCertificate(settings.value),
          CERTIFICATE_CHECK_MS,
        ).unref(),
        setInterval(() => {
          this.#report(settings.value);
        }, REFRESH_MS).unref(),
      ];
      this.#report(settings.value);
      await this.#checkCertificate(settings.value);
      return screensFault;
    }
    this.#parts.world.diagnostics.certificates.set('web', []);
    reportDashboard(this.#parts.world, undefined);
    this.logins.endAllSessions();
    await this.#server?.close();
    this.#server = undefined;
    return undefined;
  }

  /** This is repeated, because a report can be published only after the node has joined. */
  #report(settings: WebSettings): void {
    reportDashboard(this.#parts.world, webOrigin(settings, hostname()));
  }

  /** The web process reports a certificate that cannot be read, and keeps serving the previous one. */
  async #checkCertificate(settings: WebSettings): Promise<void> {
    const { paths, world } = this.#parts;
    const state = await maintainWebCertificate(paths.root, settings, wallClockNow()).catch(
      () => undefined,
    );
    if (state?.ok !== true) return;
    if (state.value.isRenewed)
      world.parts.log.write(note('warning', 'certificate', WEB_CERTIFICATE_RENEWED));
    world.diagnostics.certificates.set('web', [state.value]);
  }

  async #serve(): Promise<Server> {
    const { paths, world, api } = this.#parts;
    const handler = webSocketHandler({
      api,
      logins: this.logins,
      hasMetrics: () => this.#hasMetrics,
      staleBase: (base) =>
        staleCibBase(readCibVersion(world.parts.node.controller.store.root), base),
    });
    const owner = process.getuid?.() === 0 ? await hostUserId(WEB_USER) : undefined;
    return serve({ path: socketPathFor(paths.socket, 'web'), handler, owner, limits: LIMITS });
  }
}
