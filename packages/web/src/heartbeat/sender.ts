/** Sends the heartbeat at its interval. This runs in the web process, so a slow receiver cannot affect the daemon. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorStack, fail, monotonicNow, ok, type Result } from '@holdfast/base';
import { alarmingFindings } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import { formatMetrics, newMetricTotals } from '@holdfast/metrics';
import { type HeartbeatSettings, readHeartbeatSettings } from '@holdfast/web-settings';
import type { WebContext, WebPart } from '../context.ts';
import { connectToDaemon } from '../daemon/connection.ts';
import { UNREACHABLE } from '../daemon/findings.ts';
import { type MetricsSource, metricsSource } from '../metrics/source.ts';
import { ALARM_MS, heartbeatAlarm } from './alarm.ts';
import { deliverHeartbeat } from './deliver.ts';
import { heartbeatRequest, heartbeatText, heartbeatVerdict } from './message.ts';

const TIMEOUT_MS = 10_000;

type Outcome = Result<string, string>;

/** Without `alarm`, the current findings determine `ok`, however new they are. */
type Send = (alarm?: readonly Finding[]) => Promise<Outcome>;

/** A daemon on a busy host is slow, but not down. */
const DAEMON_MS_MAX = 10_000;

/** Returns a function that sends one heartbeat. Its messages name only the receiver's host. */
function heartbeatSender(
  settings: HeartbeatSettings,
  source: MetricsSource,
  signal: AbortSignal,
): Send {
  const { ca, intervalMs: heartbeatMs } = settings;
  const totals = newMetricTotals();
  return async (alarm) => {
    const scrape = await source.scrape();
    const findings = alarm !== undefined && alarm.length > 0 ? alarm : scrape.findings;
    const verdict = heartbeatVerdict({ ...scrape, findings });
    const damped = { ...verdict, ok: verdict.ok || alarm?.length === 0 };
    const request = heartbeatRequest(settings, damped, () =>
      formatMetrics({ ...scrape, heartbeatMs }, totals),
    );
    const error = await deliverHeartbeat(request, { ca, signal, timeoutMs: TIMEOUT_MS });
    const { host } = request.url;
    return error === undefined
      ? ok(`${host} accepted the heartbeat: ${heartbeatText(verdict)}`)
      : fail(`the heartbeat to ${host} failed: ${error}`);
  };
}

export async function sendOneHeartbeat(root: string): Promise<Outcome> {
  const settings = await readHeartbeatSettings(root);
  if (!settings.ok) return settings;
  if (settings.value === undefined)
    return fail('no heartbeat is configured; run crm web heartbeat URL');
  const daemon = connectToDaemon(root);
  try {
    return await heartbeatSender(
      settings.value,
      metricsSource(daemon),
      new AbortController().signal,
    )();
  } finally {
    daemon.close();
  }
}

/** Invalid settings are only logged, because load balancers depend on the health checks of this process. */
export async function openHeartbeat({
  root,
  daemon,
  log,
}: WebContext): Promise<WebPart | undefined> {
  const settings = await readHeartbeatSettings(root);
  if (!settings.ok) log(settings.fault);
  if (!settings.ok || settings.value === undefined) return undefined;
  const closed = new AbortController();
  const source = metricsSource(daemon);
  const { signal } = closed;
  void repeatHeartbeat(settings.value.intervalMs, {
    findings: () => source.findings(DAEMON_MS_MAX),
    send: heartbeatSender(settings.value, source, signal),
    now: monotonicNow,
    sleep: (ms) => sleep(ms, true, { signal }).catch(() => false),
    log: (text) => {
      if (!signal.aborted) log(text);
    },
  });
  return {
    setCertificate: () => undefined,
    close: () => {
      closed.abort();
      return Promise.resolve();
    },
  };
}

type HeartbeatDrivers = {
  readonly findings: () => Promise<readonly Finding[]>;
  readonly send: Send;
  readonly now: () => number;
  /** Resolves with false when the heartbeat is closed. */
  readonly sleep: (ms: number) => Promise<boolean>;
  readonly log: WebContext['log'];
};

/**
 * Sends a heartbeat at each interval, and whenever the receiver's last `ok` has become wrong. Logs each new error once,
 * and the first success after it.
 */
export async function repeatHeartbeat(
  intervalMs: number,
  drivers: HeartbeatDrivers,
): Promise<void> {
  const { now, send, log } = drivers;
  const observe = heartbeatAlarm(intervalMs);
  let lastError: string | undefined;
  let sentAt = -Infinity;
  let isOkAtReceiver = true;
  const beat = async (alarm: readonly Finding[]): Promise<void> => {
    sentAt = now();
    const outcome = await send(alarm).catch((cause: unknown) => fail(errorStack(cause)));
    if (outcome.ok) isOkAtReceiver = alarm.length === 0;
    const error = outcome.ok ? undefined : outcome.fault;
    if (error !== lastError) log(outcome.ok ? outcome.value : outcome.fault);
    lastError = error;
  };
  for (let isOpen = true; isOpen;) {
    const findings = await drivers.findings().catch(() => UNREACHABLE);
    const alarm = observe(findings, now());
    const isOk = alarm.length === 0;
    // A finding at the start may be hours old, so the first heartbeat waits for the verdict.
    const isHeld = sentAt === -Infinity && isOk && alarmingFindings(findings).length > 0;
    if (!isHeld && (isOk !== isOkAtReceiver || now() >= sentAt + intervalMs)) await beat(alarm);
    const dueInMs = isHeld ? intervalMs : Math.max(0, sentAt + intervalMs - now());
    isOpen = await drivers.sleep(Math.min(ALARM_MS.check, dueInMs));
  }
}
