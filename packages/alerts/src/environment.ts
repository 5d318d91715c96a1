/** Builds the environment variables that Pacemaker passes to alert programs (C7.6). */
import { type EpochMs, OCF } from '@holdfast/base';
import type { AlertEvent } from './event.ts';
import { incidentSubject } from './subject.ts';
import { formatTimestamp } from './timestamp.ts';

export type CallFacts = {
  /** The recipient's value, or an empty string if none is configured. */
  readonly recipient: string;
  /** A sequence number that counts this daemon's alert calls, so that an alert program can put them in order. */
  readonly sequence: number;
  readonly at: EpochMs;
  readonly timestampFormat: string;
  readonly version: string;
};

/** Every variable is set with both prefixes. Programs written for old Pacemaker versions use `CRM_notify_`. */
const PREFIXES = ['CRM_alert_', 'CRM_notify_'];

export function formatEnvironment(
  event: AlertEvent,
  { recipient, sequence, at, timestampFormat, version }: CallFacts,
): Readonly<Record<string, string>> {
  const values: Readonly<Record<string, string | number>> = {
    kind: event.kind,
    version,
    recipient,
    node_sequence: sequence,
    timestamp: formatTimestamp(timestampFormat, at),
    timestamp_epoch: Math.floor(at / 1000),
    timestamp_usec: (at % 1000) * 1000,
    node: event.node,
    ...valuesOf(event),
  };
  return Object.fromEntries(
    PREFIXES.flatMap((prefix) =>
      Object.entries(values).map(([name, value]) => [`${prefix}${name}`, String(value)]),
    ),
  );
}

function valuesOf(event: AlertEvent): Readonly<Record<string, string | number>> {
  switch (event.kind) {
    case 'node':
      return { nodeid: event.nodeId, desc: event.state };
    case 'fencing':
      return {
        task: 'st_notify_fence',
        rc: event.isGood ? OCF.ok : OCF.error,
        desc: event.description,
      };
    case 'incident':
      return {
        rc: event.phase === 'ended' ? OCF.ok : OCF.error,
        desc: incidentSubject(event),
        details: event.details,
        site: event.site,
        incident: event.id,
        phase: event.phase,
        cause: event.cause,
        outage_ms: event.outageMs,
        findings: event.codes.join(' '),
      };
    case 'failover':
      return { rc: event.isReady ? OCF.ok : OCF.error, desc: event.description };
    case 'resource':
      return {
        rsc: event.resource,
        task: event.task,
        interval: event.intervalMs,
        rc: event.rc,
        target_rc: event.targetRc,
        status: event.status,
        exec_time: event.execMs,
        desc: event.description,
      };
    case 'attribute': {
      const { nodeId, name, value } = event;
      return {
        nodeid: nodeId,
        attribute_name: name,
        ...(value === null ? {} : { attribute_value: value }),
      };
    }
  }
}
