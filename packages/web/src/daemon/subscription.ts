/** Follows the daemon's revisions. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, ok, type Result } from '@holdfast/base';
import type { Client, RpcFault } from '@holdfast/ipc';

/** The daemon responds after this time even if nothing has changed, which shows that it is not frozen. */
const HEARTBEAT_MS = 750;
const RESPONSE_MS_MAX = 3000;
const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 500;

export type Subscription = { close(): void };

/**
 * Calls `refresh` after every change and at least once per second, with the revision or with the reason why the daemon
 * did not respond. Calls never overlap, and a slow one is followed by a pause, which limits the load on a busy daemon.
 */
export function subscribe(
  daemon: Client,
  refresh: (revision: Result<string, RpcFault>) => Promise<void>,
): Subscription {
  const closed = new AbortController();
  const isOpen = (): boolean => !closed.signal.aborted;
  const follow = async (): Promise<void> => {
    let revision = '';
    let waitMs = 0;
    while (isOpen()) {
      const next = await daemon.call('cluster.watch', { revision, waitMs }, RESPONSE_MS_MAX);
      if (!isOpen()) return;
      revision = next.ok ? next.value.revision : '';
      const startedAt = monotonicNow();
      await refresh(next.ok ? ok(revision) : next);
      const tookMs = next.ok ? monotonicNow() - startedAt : PAUSE_MS_MAX;
      const pauseMs = Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, tookMs));
      waitMs = Math.max(0, Math.round(HEARTBEAT_MS - tookMs - pauseMs));
      await sleep(pauseMs, undefined, { signal: closed.signal }).catch(() => undefined);
    }
  };
  void follow();
  return {
    close: () => {
      closed.abort();
    },
  };
}
