/** Determines which alert programs to call for an event, and how to call each (C7.1, C7.2). */
import type { EpochMs, Milliseconds } from '@holdfast/base';
import { addMissingValues, type CibAlert, alertOption, mergeNvSets } from '@holdfast/cib';
import { formatEnvironment } from './environment.ts';
import type { AlertEvent } from './event.ts';

/** A single invocation of an alert program. */
export type AlertCall = {
  readonly alert: string;
  /** The unique ID of the recipient, or an empty string if none is configured. */
  readonly recipient: string;
  /** The program's path. A name without a slash refers to a program that ships with Holdfast. */
  readonly path: string;
  readonly sequence: number;
  readonly timeoutMs: Milliseconds;
  /** The alert's instance attributes, which may contain secrets. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly environment: Readonly<Record<string, string>>;
};

export type AlertMoment = {
  readonly at: EpochMs;
  readonly version: string;
  readonly nextSequence: () => number;
};

export function alertCallsFor(
  alerts: readonly CibAlert[],
  event: AlertEvent,
  moment: AlertMoment,
): readonly AlertCall[] {
  return alerts
    .filter((alert) => isSelected(alert, event, moment.at))
    .flatMap((alert) => callsOfAlert(alert, event, moment));
}

/** The CIB schema has no selector for incidents, so a meta-attribute selects them in place of all other events. */
export function receivesIncidents({ meta }: CibAlert, now: EpochMs): boolean {
  return alertOption(mergeNvSets(meta, { now }), 'incidents');
}

function isSelected(alert: CibAlert, event: AlertEvent, now: EpochMs): boolean {
  if (event.kind === 'incident') return receivesIncidents(alert, now);
  if (receivesIncidents(alert, now)) return false;
  const { select } = alert;
  // The CIB schema has no selector for failover readiness, so it counts as a node event.
  if (!select.kinds.includes(event.kind === 'failover' ? 'node' : event.kind)) return false;
  const { attributes: names } = select;
  return event.kind !== 'attribute' || names.length === 0 || names.includes(event.name);
}

const NO_RECIPIENT = { id: '', value: '', meta: [], instance: [] };

/** Returns one call for each enabled recipient. Recipients inherit the alert's attributes and can override them. */
export function callsOfAlert(
  alert: CibAlert,
  event: AlertEvent,
  moment: AlertMoment,
): readonly AlertCall[] {
  const { at, version } = moment;
  const rules = { now: at };
  const common = mergeNvSets(alert.meta, rules);
  if (!alertOption(common, 'enabled')) return [];
  const recipients = alert.recipients.length === 0 ? [NO_RECIPIENT] : alert.recipients;
  return recipients.flatMap((recipient) => {
    const meta = new Map(mergeNvSets(recipient.meta, rules));
    addMissingValues(meta, common);
    if (!alertOption(meta, 'enabled')) return [];
    const parameters = new Map(mergeNvSets(recipient.instance, rules));
    addMissingValues(parameters, mergeNvSets(alert.instance, rules));
    const sequence = moment.nextSequence();
    const site = alertOption(meta, 'site') ?? '';
    const named = event.kind === 'incident' && site !== '' ? { ...event, site } : event;
    const environment = formatEnvironment(named, {
      recipient: recipient.value,
      sequence,
      at,
      timestampFormat: alertOption(meta, 'timestamp-format'),
      version,
    });
    return [
      {
        alert: alert.id,
        recipient: recipient.id,
        path: alert.path,
        sequence,
        timeoutMs: timeoutOf(meta),
        parameters: Object.fromEntries(parameters),
        environment,
      },
    ];
  });
}

/** Returns an upper bound for the timeouts of all of an alert's recipients. */
export function alertTimeoutMsMax({ meta, recipients }: CibAlert, now: EpochMs): number {
  const sets = [meta, ...recipients.map((recipient) => recipient.meta)];
  return Math.max(...sets.map((each) => timeoutOf(mergeNvSets(each, { now }))));
}

/** Returns the configured timeout, or the default if it is 0. */
function timeoutOf(meta: ReadonlyMap<string, string>): Milliseconds {
  const written = alertOption(meta, 'timeout');
  return written > 0 ? written : alertOption(new Map(), 'timeout');
}
