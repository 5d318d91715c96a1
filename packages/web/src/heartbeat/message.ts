/** The verdict of a heartbeat, and the request that carries it to each kind of receiver. */
import { type FailoverVerdict, failoverVerdict } from '@holdfast/crm-status';
import { alarmingFindings, findingsFrom } from '@holdfast/findings';
import type { Finding, ServiceOverview } from '@holdfast/ipc';
import { clusterHealth } from '@holdfast/metrics';
import type { HeartbeatSettings } from '@holdfast/web-settings';
import type { Scrape } from '../metrics/source.ts';

/** The verdict leaves the site, so it has only codes and IDs. The text of a finding may quote parameters. */
export type HeartbeatVerdict = {
  readonly ok: boolean;
  /** The verdict of `crm status services`, as one word. */
  readonly verdict: NonNullable<ServiceOverview['verdict']['state']>;
  /** The services that are stopped on purpose. */
  readonly stopped: readonly string[];
  /** The response of `/health/cluster`. */
  readonly health: string;
  readonly failover: FailoverVerdict;
  readonly down: readonly string[];
  readonly causes: readonly string[];
  readonly findings: readonly Pick<Finding, 'code' | 'impact' | 'subject' | 'node' | 'agentCode'>[];
};

export type HeartbeatRequest = {
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly url: URL;
  readonly body?: { readonly type: string; readonly text: string };
};

const TEXT_LENGTH_MAX = 250;
const FINDINGS_MAX = 50;

export function heartbeatVerdict({
  status,
  failover,
  findings,
  overview,
}: Pick<Scrape, 'status' | 'failover' | 'findings' | 'overview'>): HeartbeatVerdict {
  const alarming = alarmingFindings(findings);
  const down = findingsFrom('down', findings).map(({ subject }) => subject);
  return {
    ok: alarming.length === 0,
    verdict: overview?.verdict.state ?? 'unknown',
    stopped: (overview?.services ?? []).flatMap(({ name, state }) =>
      state === 'stopped' ? name : [],
    ),
    health: status === undefined ? 'unreachable' : clusterHealth(status).word,
    failover: failover === undefined ? 'unknown' : failoverVerdict(failover),
    down: [...new Set(down)].filter((id) => id !== ''),
    causes: [...new Set(alarming.map(({ code }) => code))],
    findings: alarming.slice(0, FINDINGS_MAX).map(({ code, impact, subject, node, agentCode }) => ({
      code,
      impact,
      subject,
      node,
      ...(agentCode !== undefined && { agentCode }),
    })),
  };
}

export function heartbeatText({
  health,
  failover,
  down,
  causes,
  stopped,
}: HeartbeatVerdict): string {
  const details = (words: readonly string[]): string =>
    words.length === 0 ? '' : ` (${words.join(', ')})`;
  const parts = [
    `cluster: ${health}${details(down)}`,
    ...(stopped.length === 0 ? [] : [`stopped: ${stopped.join(', ')}`]),
    `failover: ${failover}${details(causes)}`,
  ];
  return parts.join('; ').slice(0, TEXT_LENGTH_MAX);
}

export function heartbeatRequest(
  settings: HeartbeatSettings,
  verdict: HeartbeatVerdict,
  metrics: () => string,
): HeartbeatRequest {
  const { format, site, node } = settings;
  const url = new URL(settings.url);
  const path = url.pathname.replace(/\/$/, '');
  const text = `${site} ${node}: ${heartbeatText(verdict)}`.trim();
  if (format === 'pushgateway') {
    const encoded = (value: string): string => Buffer.from(value).toString('base64url');
    url.pathname = `${path}/metrics/job/holdfast/site@base64/${encoded(site)}/instance@base64/${encoded(node)}`;
    // Unlike POST, PUT also removes the series of problems that have been fixed.
    return { method: 'PUT', url, body: { type: 'text/plain; version=0.0.4', text: metrics() } };
  }
  if (format === 'uptime-kuma') {
    url.searchParams.set('status', verdict.ok ? 'up' : 'down');
    url.searchParams.set('msg', text);
    return { method: 'GET', url };
  }
  if (format === 'healthchecks' && !verdict.ok) url.pathname = `${path}/fail`;
  return {
    method: 'POST',
    url,
    body: { type: 'application/json', text: JSON.stringify({ site, node, ...verdict, text }) },
  };
}
