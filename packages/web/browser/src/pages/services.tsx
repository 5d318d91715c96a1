/** The services, their incidents and their record. */
import { lengthText } from '@holdfast/base/length-text';
import { incidentText, recordText } from '@holdfast/crm-status/incident-text';
import type { ServiceRecord, ServiceStatus } from '@holdfast/ipc';
import type { VNode } from 'preact';
import type { Level } from '#src/dashboard/types.js';
import { Badge, moment, type PageProps, shortList } from '../parts.tsx';
import { INCIDENTS_SHOWN } from '../statements.ts';

const ROWS_SHOWN = 12;

const LEVELS: Readonly<Record<ServiceStatus['state'], Level>> = {
  serving: 'ok',
  scheduled: 'ok',
  starting: 'warning',
  unknown: 'warning',
  stopped: 'neutral',
  down: 'critical',
};

export function Incidents({ view, nowMs }: Pick<PageProps, 'view' | 'nowMs'>): VNode {
  const texts = view.overview.incidents
    .slice(0, INCIDENTS_SHOWN)
    .map((each) => incidentText(each, nowMs));
  return (
    <>
      {texts.map(({ headline, lines }) => (
        <div class="incident">
          {headline}
          {lines.map(({ label, text, isCommand }) => (
            <div>
              <b>{label}:</b> {isCommand ? <code>{text}</code> : text}
            </div>
          ))}
        </div>
      ))}
    </>
  );
}

function Outages({
  record,
  nowMs,
}: {
  readonly record: ServiceRecord;
  readonly nowMs: number;
}): VNode {
  // A number stays on one line with its unit.
  const summary = recordText(record, nowMs).replace(/(?<=\d) /g, '\u00a0');
  if (record.outages.length === 0) return <div class="record muted">{summary}</div>;
  return (
    <details class="record muted">
      <summary>{summary}</summary>
      {record.outages.map(({ state, beganAtMs, endedAtMs, cause }) => (
        <p>
          {moment(beganAtMs)}:{' '}
          <b>
            {state} for {lengthText((endedAtMs ?? nowMs) - beganAtMs)}
          </b>
          : {cause}
        </p>
      ))}
    </details>
  );
}

export function Services({ view, nowMs }: PageProps): VNode {
  const rows = view.overview.services.map(
    ({ name, state, nodes, address, copy, moves = [], resources: [main = name] }) => {
      const record = view.records.find(({ service }) => service === name);
      return (
        <div class="service" key={name}>
          <a href={`#/resource/${encodeURIComponent(main)}`}>{name}</a>
          <Badge level={LEVELS[state]}>
            {state === 'down' ? 'DOWN' : state}
            {nodes.length > 0 && ` on ${shortList(nodes, 2)}`}
          </Badge>
          <span class="muted">{address}</span>
          <span class={copy?.isReady === false ? 'muted behind' : 'muted'}>
            {copy && `${shortList(copy.nodes, 1)}: ${copy.text}`}
          </span>
          {moves.map(({ text, fix }) => (
            <p class="move">
              It was {text}. To release it: <code>{fix}</code>
            </p>
          ))}
          {record && <Outages record={record} nowMs={nowMs} />}
        </div>
      );
    },
  );
  if (rows.length === 0) return <></>;
  return (
    <section class="card services">
      <h2 class="hidden">Services</h2>
      {rows.slice(0, ROWS_SHOWN)}
      {rows.length > ROWS_SHOWN && (
        <details>
          <summary>{rows.length - ROWS_SHOWN} more</summary>
          {rows.slice(ROWS_SHOWN)}
        </details>
      )}
    </section>
  );
}
