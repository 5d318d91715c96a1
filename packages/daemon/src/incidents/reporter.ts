/**
 * Reports each incident once for the whole cluster.
 *
 * Every member follows the incidents, but only the reporter changes the shared record. A message enters the record
 * before it is sent, and stays there until every recipient has it, so the next reporter sends exactly what is missing.
 * A reporter that fails between a delivery and its entry causes a duplicate, never a loss.
 */
import type { IncidentEvent } from '@holdfast/alerts';
import { epochMs, parseJson } from '@holdfast/base';
import type { MemberReport } from '@holdfast/ipc/reports';
import type { AlertCaller, IncidentDelivery } from '../node/alert-caller.ts';
import { initialIncidents, type Observation, stepIncidents } from './grouping.ts';
import type { Incident } from './incident.ts';
import { incidentEvent, type IncidentSite } from './message.ts';

type Message = { readonly event: IncidentEvent; readonly atMs: number; readonly sentTo: string[] };
type Contents = { incidents?: Incident[] | undefined; outbox: Message[] };

export type IncidentRecord = MemberReport<'incidents'>;

export type IncidentDrivers = {
  readonly alerts: Pick<AlertCaller, 'offerIncident' | 'withdrawIncidents'>;
  readonly relay: IncidentDelivery['relay'];
  /** Stores the record, and publishes it to the other members. */
  readonly share: (record: IncidentRecord) => Promise<void>;
  readonly isQuorate: () => boolean;
  readonly nowMs: () => number;
};

const OUTBOX_MAX = 10;

export class IncidentReporter {
  readonly #drivers: IncidentDrivers;
  #contents: Contents = { outbox: [] };
  #record: IncidentRecord = { major: 0, minor: 0, contents: JSON.stringify(this.#contents) };

  constructor(drivers: IncidentDrivers) {
    this.#drivers = drivers;
  }

  /** Continues from a stored or published record, if it is readable and newer. */
  adopt({ major, minor, contents }: IncidentRecord): void {
    if ((major - this.#record.major || minor - this.#record.minor) <= 0) return;
    const { incidents, outbox } = (parseJson(contents) ?? {}) as Record<string, unknown>;
    if (!Array.isArray(outbox) || !Array.isArray(incidents ?? [])) return;
    this.#record = { major, minor, contents };
    // Only `#commit` writes this text.
    this.#contents = { incidents, outbox: outbox as unknown } as Contents;
    this.#drivers.alerts.withdrawIncidents();
  }

  async observe(observation: Observation, site: () => IncidentSite): Promise<void> {
    const { alerts, share } = this.#drivers;
    const contents = this.#contents;
    contents.incidents ??= initialIncidents(observation);
    const news =
      contents.incidents === undefined ? [] : stepIncidents(contents.incidents, observation);
    if (!observation.isReporter) {
      alerts.withdrawIncidents();
      return share(this.#record);
    }
    const messages = news.map((each): Message => ({
      event: incidentEvent(each, observation, site()),
      atMs: observation.nowMs,
      sentTo: [],
    }));
    contents.outbox = [...contents.outbox, ...messages].slice(-OUTBOX_MAX);
    await this.#commit();
    contents.outbox = contents.outbox.filter((message) => this.#offer(message));
  }

  /** Forgets everything, so that an alert that is added later gets no old news. */
  async clear(): Promise<void> {
    this.#contents = { outbox: [] };
    await this.#commit();
  }

  #offer(message: Message): boolean {
    const { alerts, relay } = this.#drivers;
    const { event, atMs, sentTo } = message;
    const onDone = (recipient: string): void => {
      sentTo.push(recipient);
      if (this.#contents.outbox.includes(message)) void this.#commit();
    };
    return alerts.offerIncident({ event, at: epochMs(atMs), sentTo, relay, onDone });
  }

  #commit(): Promise<void> {
    const { share, isQuorate, nowMs } = this.#drivers;
    const { major, minor, contents: before } = this.#record;
    const { incidents, outbox } = this.#contents;
    const contents = JSON.stringify({ incidents, outbox });
    if (contents !== before)
      this.#record = isQuorate()
        ? { major: Math.max(major + 1, nowMs()), minor: 0, contents }
        : { major, minor: minor + 1, contents };
    return share(this.#record);
  }
}
