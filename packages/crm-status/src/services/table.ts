/** Formats the services and their outages for a terminal. */
import { wrapHelpText } from '@holdfast/base';
import { lengthText } from '@holdfast/base/length-text';
import type { ServiceOverview, ServiceRecord, ServiceStatus } from '@holdfast/ipc';
import { statusTimeText } from '@holdfast/status';
import { eastAsianWidth } from 'get-east-asian-width';
import { incidentText, recordText, serviceNames } from './incident-text.ts';

const COLUMNS = 80;
const INCIDENTS_MAX = 3;
const TESTS_MAX = 3;
const OUTAGES_MAX = 10;
/** A longer cell does not widen its column. */
const CELL_WIDTH_MAX = 28;

export function servicesTable(
  { services, incidents, verdict, notExamined = [] }: ServiceOverview,
  nowMs: number,
  columns = COLUMNS,
): string {
  const hidden = incidents.length - INCIDENTS_MAX;
  const conclusions = incidents.slice(0, INCIDENTS_MAX).map((incident) => {
    const { headline, lines } = incidentText(incident, nowMs);
    const width = Math.max(...lines.map(({ label }) => label.length)) + 3;
    // A wrapped command could not be pasted.
    const rest = lines.map(({ label, text, isCommand }) =>
      hanging(`  ${`${label}:`.padEnd(width)}`, text, isCommand ? Infinity : columns),
    );
    return [hanging('', headline, columns), ...rest];
  });
  if (hidden > 0) conclusions.push([`${hidden} more: crm status services --json`]);
  if (conclusions.length === 0)
    conclusions.push([
      hanging('', verdict.text, columns),
      ...(verdict.fix === null ? [] : [`  To do:  ${verdict.fix}`]),
    ]);
  conclusions.push(...moveLines(services, columns));
  if (notExamined.length > 0)
    conclusions.push([hanging('', `Not examined: ${testNames(notExamined)}.`, columns)]);
  return paragraphs([...(services.length === 0 ? [] : [serviceRows(services)]), ...conclusions]);
}

function moveLines(services: readonly ServiceStatus[], columns: number): string[][] {
  const moves = services.flatMap(({ name, moves: own = [] }) =>
    own.map(({ text, fix }) => [
      hanging('', `${name} was ${text}.`, columns),
      `  To release it:  ${fix}`,
    ]),
  );
  const hidden = moves.length - INCIDENTS_MAX;
  const lines = [
    ...moves.slice(0, INCIDENTS_MAX).flat(),
    ...(hidden > 0 ? [`${hidden} more: crm status`] : []),
  ];
  return lines.length === 0 ? [] : [lines];
}

function testNames(names: readonly string[]): string {
  const hidden = names.length - TESTS_MAX;
  return `${names.slice(0, TESTS_MAX).join(', ')}${hidden > 0 ? ` (${hidden} more: crm status services --json)` : ''}`;
}

function serviceRows(services: readonly ServiceStatus[]): readonly string[] {
  const [standby, other] = new Set(services.flatMap(({ copy }) => copy?.nodes ?? []));
  const title =
    standby !== undefined && other === undefined ? `ON ${standby.toUpperCase()}` : 'STANDBY';
  const rows = services.map(({ name, state, nodes, address, copy }) => [
    name,
    state === 'down' ? 'DOWN' : state,
    nodes.length > 2 ? `${nodes.length} nodes` : serviceNames(nodes) || '-',
    address ?? '-',
    copy?.text ?? '-',
  ]);
  return aligned([['SERVICE', 'STATE', 'ON', 'ADDRESS', title], ...rows]);
}

export function outagesText(
  records: readonly ServiceRecord[],
  nowMs: number,
  columns = COLUMNS,
): string {
  if (records.length === 0) return 'No service has been recorded yet.\n';
  return paragraphs(
    records.map((record) => {
      const { service, outages } = record;
      const lines = outages.slice(0, OUTAGES_MAX).map(({ state, beganAtMs, endedAtMs, cause }) => {
        const length = `${lengthText((endedAtMs ?? nowMs) - beganAtMs)}${endedAtMs === null ? ' so far' : ''}`;
        return hanging(
          `  ${statusTimeText(new Date(beganAtMs))}  `,
          `${state} for ${length}: ${cause}`,
          columns,
        );
      });
      const hidden = outages.length - OUTAGES_MAX;
      return [
        `${service}: ${recordText(record, nowMs)}`,
        ...lines,
        ...(hidden > 0 ? [`  ${hidden} more: crm status outages --json`] : []),
      ];
    }),
  );
}

/** Returns a row for each service that has been down since that time, or nothing if there is none. */
export function recentOutagesText(records: readonly ServiceRecord[], sinceMs: number): string {
  const rows = records.flatMap(({ service, outages }) => {
    const lengths = outages
      .filter(({ state, beganAtMs }) => state === 'down' && beganAtMs >= sinceMs)
      .map(({ beganAtMs, endedAtMs }) =>
        endedAtMs === null ? 'still down' : `${((endedAtMs - beganAtMs) / 1000).toFixed(1)} s`,
      );
    return lengths.length === 0 ? [] : [[`  ${service}`, lengths.toReversed().join(', ')]];
  });
  return rows.length === 0 ? '' : paragraphs([aligned([['  SERVICE', 'DOWN FOR'], ...rows])]);
}

function paragraphs(parts: readonly (readonly string[])[]): string {
  return parts.map((lines) => `${lines.join('\n')}\n`).join('\n');
}

function hanging(head: string, text: string, columns: number): string {
  const wrapped = wrapHelpText(text, columns - head.length, displayWidth);
  return head + wrapped.replaceAll('\n', `\n${' '.repeat(head.length)}`);
}

function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, at) =>
    Math.max(
      0,
      ...rows
        .map((cells) => displayWidth(cells[at] ?? ''))
        .filter((width) => width <= CELL_WIDTH_MAX),
    ),
  );
  const padded = (cell: string, at: number): string =>
    cell + ' '.repeat(Math.max(0, (widths[at] ?? 0) - displayWidth(cell)));
  return rows.map((cells) => cells.map(padded).join('  ').trimEnd());
}

function displayWidth(text: string): number {
  let width = 0;
  for (const character of text.replace(/[\p{Mn}\p{Me}\p{Cf}]/gu, ''))
    width += eastAsianWidth(character.codePointAt(0) ?? 0);
  return width;
}
