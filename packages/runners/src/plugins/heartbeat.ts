/** Pings a plugin process and detects when it is blocked. */
import {
  beginPluginHangCheck,
  continuePluginHangCheck,
  isPluginProcessHung,
  readPluginProcessUse,
  type PluginHangCheck,
} from './hang-check.ts';

/** The ping interval. It is longer while no action is running, and shorter while an aborted one still is. */
const ASK_EVERY_MS = 500;
const ASK_IDLE_MS = 5000;
const ASK_HURRIED_MS = 50;
/** Built-in agents run no code between actions, and pings are a noticeable part of an idle node's CPU use. */
const ASK_IDLE_BUILT_IN_MS = 60_000;

/**
 * How long a process may be unresponsive, counting only the time during which it could have run. Separate limits apply
 * while it is loading plugins and while an aborted action is still running.
 */
const SILENT_MS_MAX = 3000;
const SILENT_LOADING_MS_MAX = 30_000;
const SILENT_HURRIED_MS_MAX = 250;

/**
 * Maximum factor by which the limit is extended. After a process is found to be blocked, the limit is temporarily
 * doubled for its successor, because the host may just be slow.
 */
const PATIENCE_MAX = 16;
const PATIENCE_KEPT_MS = 600_000;

type HeartbeatEvents = {
  readonly onAsk: () => void;
  /** Returns true if an aborted action is still running. */
  readonly isHurried: () => boolean;
  /** Returns true if no action is running or waiting. */
  readonly isIdle: () => boolean;
  /** Called if the process has not responded within its limit. */
  readonly onBlocked: () => void;
};

/** The heartbeat of a plugin process. Holds a timer until `stop` is called. */
export class PluginHeartbeat {
  readonly #events: HeartbeatEvents;
  readonly #idleMs: number;
  #askedAt = -Infinity;
  #pid: number | undefined;
  #isLoaded = false;
  #silence: PluginHangCheck | undefined;
  #isOverdue = false;
  #isIdle = false;
  #patience = 1;
  #blockedAt = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(events: HeartbeatEvents, isBuiltIn: boolean) {
    this.#idleMs = isBuiltIn ? ASK_IDLE_BUILT_IN_MS : ASK_IDLE_MS;
    this.#events = events;
  }

  /** Whether a ping is outstanding. */
  get isAsking(): boolean {
    return this.#silence !== undefined;
  }

  /** Whether the last ping was still unanswered when the next one was due. */
  get isSilent(): boolean {
    return this.#isOverdue;
  }

  begin(pid: number): void {
    this.#pid = pid;
    this.#isLoaded = false;
    this.answered();
    this.lookSoon();
  }

  loaded(): void {
    this.#isLoaded = true;
  }

  answered(): void {
    this.#silence = undefined;
    this.#isOverdue = false;
    this.restIfIdle();
  }

  /** Returns to the idle ping interval. Call this when an action has ended. */
  restIfIdle(): void {
    if (!this.#isLoaded || this.isAsking || !this.#events.isIdle()) return;
    this.#lookAfter(Math.max(0, this.#askedAt + this.#idleMs - performance.now()));
    this.#isIdle = true;
  }

  /** Returns to the usual ping interval. Call this when an action begins. */
  onAction(): void {
    if (this.#isIdle) this.lookSoon();
  }

  stop(): void {
    this.#pid = undefined;
    clearTimeout(this.#timer);
  }

  /** Reschedules the next check. Call this when an action is aborted. */
  lookSoon(): void {
    this.#lookAfter(this.#events.isHurried() ? ASK_HURRIED_MS : ASK_EVERY_MS);
  }

  #lookAfter(pauseMs: number): void {
    clearTimeout(this.#timer);
    this.#isIdle = false;
    this.#timer = setTimeout(() => {
      this.#look();
    }, pauseMs).unref();
  }

  #look(): void {
    if (this.#pid === undefined) return;
    this.lookSoon();
    const use = readPluginProcessUse(this.#pid);
    const now = performance.now();
    if (this.#silence === undefined) {
      this.#silence = beginPluginHangCheck(use, now);
      this.#askedAt = now;
      this.#events.onAsk();
      return;
    }
    this.#isOverdue = true;
    this.#silence = continuePluginHangCheck(this.#silence, use, now);
    const isHurried = this.#events.isHurried();
    if (
      !isPluginProcessHung(
        this.#silence,
        isHurried ? SILENT_HURRIED_MS_MAX : this.#silentMsMax(now),
      )
    )
      return;
    if (!isHurried) this.#losePatience(now);
    this.#events.onBlocked();
  }

  #silentMsMax(now: number): number {
    if (now - this.#blockedAt > PATIENCE_KEPT_MS) this.#patience = 1;
    return this.#patience * (this.#isLoaded ? SILENT_MS_MAX : SILENT_LOADING_MS_MAX);
  }

  #losePatience(now: number): void {
    this.#patience = Math.min(PATIENCE_MAX, 2 * this.#patience);
    this.#blockedAt = now;
  }
}
