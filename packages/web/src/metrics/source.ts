/**
 * Reads the data for metrics and health checks on demand. A response is never based on data from before its request,
 * because a demoted node must stop passing its check before the other node is promoted.
 */
import { monotonicNow, type Result } from '@holdfast/base';
import { within } from '@holdfast/base/time-limit';
import { type Client, type Finding, type NodeServing, sessionClient } from '@holdfast/ipc';
import type { MetricsInput } from '@holdfast/metrics';
import { readFindings, readOverview, UNREACHABLE } from '../daemon/findings.ts';
import { type ClusterSnapshot, readSnapshot } from '../daemon/snapshot.ts';

export type LocalView = ClusterSnapshot & { readonly serving: NodeServing };

export type Scrape = MetricsInput & { readonly status: LocalView | undefined };

export type MetricsSource = {
  /** Resolves with undefined if the daemon does not respond in time. */
  readonly view: () => Promise<LocalView | undefined>;
  readonly findings: (limitMs: number) => Promise<readonly Finding[]>;
  readonly scrape: () => Promise<Scrape>;
};

const VIEW_MS_MAX = 2000;
const DEVICES_MS_MAX = 5000;
/** The minimum time between two reads, which limits the load that any number of clients puts on the daemon. */
const PAUSE_MS = { view: 50, scrape: 250 };

export function metricsSource(daemon: Client): MetricsSource {
  const client = sessionClient(daemon, {});
  let previous: ClusterSnapshot | undefined;
  const readView = async (): Promise<LocalView | undefined> => {
    // This comes first: an operation that ends between the two requests is then seen in the CIB.
    const serving = valueOf(await client.call('node.serving', {}));
    const watch = valueOf(await daemon.call('cluster.watch', { revision: '', waitMs: 0 }));
    if (serving === undefined || watch === undefined) return undefined;
    previous = valueOf(await readSnapshot(client, watch.revision, previous));
    return previous && { ...previous, serving };
  };
  const sharedView = batched(readView, PAUSE_MS.view);
  const view = (): Promise<LocalView | undefined> => within(sharedView(), VIEW_MS_MAX);
  const sharedFindings = batched(() => readFindings(client), PAUSE_MS.view);
  const findings = async (limitMs: number): Promise<readonly Finding[]> =>
    (await within(sharedFindings(), limitMs)) ?? UNREACHABLE;
  const scrape = batched(async (): Promise<Scrape> => {
    const startedAt = monotonicNow();
    const rest = Promise.all([
      within(client.call('cluster.readiness', {}).then(valueOf), VIEW_MS_MAX),
      within(client.call('node.devices', {}).then(valueOf), DEVICES_MS_MAX),
      within(client.call('node.statistics', {}).then(valueOf), VIEW_MS_MAX),
    ]);
    const status = await view();
    // If the daemon is frozen, waiting longer could exceed the scraper's timeout.
    const [failover, devices, statistics] = status === undefined ? [] : await rest;
    const listed = status === undefined ? UNREACHABLE : await findings(VIEW_MS_MAX);
    const facts = status && { ...status, failover, findings: listed };
    const overview = facts && (await within(readOverview(client, facts), VIEW_MS_MAX));
    return {
      status,
      overview,
      failover,
      findings: listed,
      devices,
      statistics,
      tookMs: monotonicNow() - startedAt,
    };
  }, PAUSE_MS.scrape);
  return { view, findings, scrape };
}

function valueOf<Value>(result: Result<Value, unknown>): Value | undefined {
  return result.ok ? result.value : undefined;
}

/** Returns a function whose callers share the next run of `read`. Runs never overlap. */
function batched<Value>(read: () => Promise<Value>, pauseMs: number): () => Promise<Value> {
  let idle: Promise<unknown> = Promise.resolve();
  let next: Promise<Value> | undefined;
  const pause = (): Promise<unknown> =>
    new Promise((resolve) => setTimeout(resolve, pauseMs).unref());
  return () => {
    if (next !== undefined) return next;
    next = idle.then(() => {
      next = undefined;
      return read();
    });
    idle = next.then(pause, pause);
    return next;
  };
}
