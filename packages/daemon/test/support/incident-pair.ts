/** Runs the incident reporters and alert queues of two members in virtual time. */
import { setImmediate } from 'node:timers/promises';
import type { AlertCallEnd } from '@holdfast/alerts';
import { nodeName } from '@holdfast/base';
import { parseXml, readConfiguration } from '@holdfast/cib';
import { newFinding } from '@holdfast/findings';
import type { Finding, ServiceIncident, ServiceRecord } from '@holdfast/ipc';
import type { Observation } from '#src/incidents/grouping.js';
import { type IncidentRecord, IncidentReporter } from '#src/incidents/reporter.js';
import { AlertCaller } from '#src/node/alert-caller.js';

const parsed =
  parseXml(`<cib><configuration><alerts><alert id="old" path="/old"/><alert id="new" path="/new">
  <meta_attributes id="m"><nvpair id="i" name="incidents" value="true"/></meta_attributes></alert></alerts></configuration></cib>`);
if (!parsed.ok) throw new Error(parsed.fault.what);
export const ALERTS = readConfiguration(parsed.value).configuration.alerts;

export const START_MS = Date.UTC(2027, 0, 1);
export const DOWN = newFinding('resource-down', 'web is stopped');
const NO_PEER = { subject: 'haone', fix: 'crm cluster start (on haone)' };
export const OFFLINE = [
  newFinding('member-offline', 'haone is offline', NO_PEER),
  newFinding('node-offline', 'haone is offline', { ...NO_PEER, isCause: true }),
];
export const WEAK = newFinding('power-loss', 'only a BMC', { isCause: true });
export const LINK = newFinding('link-down', 'link 1 is down');

export type Stage = readonly [seconds: number, ...findings: Finding[]];
type Member = {
  readonly name: string;
  readonly alerts: AlertCaller;
  readonly reporter: IncidentReporter;
};

export const BLOCKED = newFinding('resource-blocked', 'web is blocked', {
  subject: 'web',
  fix: 'crm resource cleanup web',
});

export function cycles(count: number, ...stages: readonly Stage[]): readonly Stage[] {
  return Array.from({ length: count }, () => stages).flat();
}

export function overviewOf(findings: readonly Finding[]): Observation['overview'] {
  const [isDown, needsPerson] = [findings.includes(DOWN), findings.includes(BLOCKED)];
  const next = needsPerson ? null : { text: 'web restarts', atMs: null };
  const incident: ServiceIncident = {
    services: ['web'],
    sinceMs: null,
    problem: 'it has crashed',
    tried: [],
    next,
    needsPerson,
    advice: [],
  };
  const state = isDown ? 'down' : 'serving';
  return {
    services: [
      { name: 'web', state, nodes: ['hatwo'], address: null, copy: null, resources: ['web'] },
    ],
    incidents: isDown ? [incident] : [],
  };
}

export class Pair {
  readonly received: Readonly<Record<string, string>>[] = [];
  /** The first member is the DC. */
  readonly members = [this.#member('haone'), this.#member('hatwo')];
  uplinks = ['haone', 'hatwo'];
  failure: AlertCallEnd = { kind: 'exited', code: 75, words: '' };
  isPlanned = false;
  site = 'shop';
  readonly #reports = new Map<string, IncidentRecord>();
  #nowMs = START_MS;
  #outages: ServiceRecord['outages'] = [];

  /** Returns the phases of all messages so far. */
  async pass(...stages: readonly Stage[]): Promise<string> {
    for (const [seconds, ...findings] of stages)
      for (const until = this.#nowMs + seconds * 1000; this.#nowMs < until; this.#nowMs += 2000)
        for (const [index, { name, reporter }] of this.members.entries()) {
          this.#reports.forEach(reporter.adopt.bind(reporter));
          const observation = {
            findings,
            overview: overviewOf(findings),
            records: this.#record(findings.includes(DOWN)),
            nowMs: this.#nowMs,
            isReporter: index === 0,
            isPlanned: this.isPlanned,
          };
          await reporter.observe(observation, () => ({
            site: this.site,
            node: nodeName(name),
          }));
          await setImmediate();
        }
    return this.received.map((each) => each['CRM_alert_phase']).join(' ');
  }

  #record(isDown: boolean): readonly ServiceRecord[] {
    const [last, ...older] = this.#outages;
    const outage = {
      state: 'down',
      beganAtMs: this.#nowMs,
      endedAtMs: null,
      cause: 'it crashed',
    } as const;
    if (isDown && last?.endedAtMs !== null) this.#outages = [outage, ...this.#outages];
    if (!isDown && last?.endedAtMs === null)
      this.#outages = [{ ...last, endedAtMs: this.#nowMs }, ...older];
    return [
      { service: 'web', sinceMs: 0, count: 0, downMs: 0, unknownMs: 0, outages: this.#outages },
    ];
  }

  #member(name: string): Member {
    const alerts = new AlertCaller(
      {
        callAlert: ({ environment, path }, onEnd) => {
          const isSent = this.uplinks.includes(name);
          if (isSent) this.received.push({ ...environment, path });
          onEnd(isSent ? { kind: 'exited', code: 0, words: '' } : this.failure);
        },
      },
      { write: () => undefined },
      () => undefined,
    );
    alerts.configure(ALERTS);
    const reporter = new IncidentReporter({
      alerts,
      relay: (incident) =>
        this.members[1]?.alerts.relayIncident(incident) ?? Promise.resolve(false),
      share: (record) => Promise.resolve(void this.#reports.set(name, record)),
      isQuorate: () => true,
      nowMs: () => this.#nowMs,
    });
    return { name, alerts, reporter };
  }
}
