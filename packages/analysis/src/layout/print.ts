/** Prints a layout as a wiring file. */
import { type Layout, type Part, PART_KINDS, partsOf, supplyName, TIME_NAMES } from './model.ts';

export function formatLayout(layout: Layout): readonly string[] {
  const times = TIME_NAMES.filter(
    (name) => name !== 'msgwait' || partsOf(layout, 'disk').length > 0,
  ).map((name) => [name, durationOf(layout.times[name])] as const);
  return [
    ...PART_KINDS.flatMap((kind) => partsOf(layout, kind).map(formatPart)),
    ...layout.links.map(({ number, via, carries }) =>
      statement(`link ${number}`, [
        ['via', via.join(',')],
        ['carries', carries.join(',')],
      ]),
    ),
    statement('times', times),
  ];
}

function formatPart({ kind, name, node, power, network, devices, watchdogMs }: Part): string {
  return statement(kind === 'arbitrator' ? kind : `${kind} ${name}`, [
    ['node', node ?? ''],
    ['power', power.map(supplyName).join(',')],
    [kind === 'cable' ? 'between' : 'network', network.join(',')],
    ['device', devices.join(',')],
    ['watchdog', watchdogMs === 0 ? 'none' : durationOf(watchdogMs)],
  ]);
}

function statement(start: string, values: readonly (readonly [string, string])[]): string {
  const settings = values.filter(([, value]) => value !== '').map((pair) => pair.join('='));
  return [start, ...settings].join(' ');
}

function durationOf(lengthMs: number | undefined): string {
  return lengthMs === undefined ? '' : `${lengthMs / 1000}s`;
}
