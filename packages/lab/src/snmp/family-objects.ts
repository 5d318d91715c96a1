/** Builds the SNMP objects of a PDU family on top of an outlet bank. */
import type { OutletBank, ReportedOutlet } from '../bank.ts';
import { labNowMs } from '../clock.ts';
import type { OutletCommand } from '../command.ts';
import type { PduEventSource } from '../event-log.ts';
import {
  type SimulatedPduControlColumn,
  type SimulatedPduFamily,
  outletOid,
  type SimulatedPduStateColumn,
} from './families.ts';
import type { SnmpObject } from './tree.ts';

const SYSTEM = '1.3.6.1.2.1.1';

type StateSaid = { readonly outlet: number; readonly value: 'on' | 'off' };

type DeviceFacts = {
  readonly name: string;
  readonly family: SimulatedPduFamily;
  readonly bank: OutletBank;
  /** How long the meters take to show a change, or undefined if the outlets are not metered. */
  readonly meterLagMs: number | undefined;
  /** Returns the source of the request being handled. */
  readonly asker: () => PduEventSource;
};

export function pduSnmpObjects(facts: DeviceFacts): SnmpObject[] {
  const { bank } = facts;
  return [
    ...scalars(facts),
    ...bank.outlets.flatMap(({ number }) => outletObjects(facts, number)),
    ...meters(facts),
  ];
}

function meters({ family: { meter }, bank, meterLagMs }: DeviceFacts): SnmpObject[] {
  if (meter === undefined || meterLagMs === undefined) return [];
  const { oid, type, available } = meter;
  const noReading = available === undefined ? -1 : 0;
  return bank.outlets.flatMap((outlet): SnmpObject[] => {
    const read = (): number => (bank.faults.meterDown ? noReading : outlet.watts(meterLagMs));
    const value = { oid: outletOid(oid, outlet.number), type, read };
    if (available === undefined) return [value];
    const readFlag = (): number => (bank.faults.meterDown ? 2 : 1);
    return [value, { oid: outletOid(available, outlet.number), type: 'integer', read: readFlag }];
  });
}

function scalars({ name, family, bank }: DeviceFacts): SnmpObject[] {
  const rpdu = '1.3.6.1.4.1.318.1.1.12.1';
  const isApc = family.name === 'apc-rpdu';
  const startedAtMs = labNowMs();
  return [
    text(`${SYSTEM}.1.0`, family.description),
    { oid: `${SYSTEM}.2.0`, type: 'oid', read: () => family.sysObjectId },
    {
      oid: `${SYSTEM}.3.0`,
      type: 'ticks',
      read: () => Math.floor((labNowMs() - startedAtMs) / 10) % 2 ** 32,
    },
    text(`${SYSTEM}.4.0`, 'nobody'),
    text(`${SYSTEM}.5.0`, name),
    text(`${SYSTEM}.6.0`, 'lab'),
    ...(isApc
      ? [text(`${rpdu}.1.0`, name), integer(`${rpdu}.8.0`, () => bank.outlets.length)]
      : []),
    ...family.others.filter(({ oid }) => !oid.includes('{n')).map(other),
  ];
}

function outletObjects(facts: DeviceFacts, number: number): SnmpObject[] {
  const { family } = facts;
  const shown = (): ReportedOutlet => shownOf(facts.bank, number);
  const state = (): StateSaid => ({ outlet: number, value: shown().power });
  const at = (template: string): string => outletOid(template, number);
  return [
    ...family.indexes.map((oid) => integer(at(oid), () => ownNumber(oid, number))),
    ...family.names.map((oid) => text(at(oid), shown().name)),
    ...family.states.map((column) => ({
      ...integer(at(column.oid), () => stateOf(column, shown())),
      state,
    })),
    ...family.controls.map((column) => ({
      ...control(facts, column, number),
      ...(column.reads === 'state' ? { state } : {}),
    })),
    ...family.others
      .filter(({ oid }) => oid.includes('{n'))
      .map(({ oid, value }) => other({ oid: at(oid), value })),
    ...(family.name === 'apc-rpdu'
      ? [integer(at('1.3.6.1.4.1.318.1.1.12.3.5.1.1.5.{n}'), () => (shown().isPending ? 1 : 2))]
      : []),
  ];
}

function control(
  facts: DeviceFacts,
  column: SimulatedPduControlColumn,
  number: number,
): SnmpObject {
  const { bank, asker } = facts;
  const commandOf = (value: number): OutletCommand | undefined =>
    'any' in column.orders ? (value >= 0 ? column.orders.any : undefined) : column.orders[value];
  return {
    oid: outletOid(column.oid, number),
    type: 'integer',
    read: () => (column.reads === 'state' ? reading(facts, column, number) : column.reads),
    write: {
      accepts: (value) => commandOf(value) !== undefined,
      perform: (value) => {
        const command = commandOf(value);
        const outcome = command === undefined ? undefined : bank.order(number, command, asker());
        return outcome === undefined || outcome === 'refused' ? 'refused' : 'taken';
      },
    },
  };
}

/** Returns the value read from a control column: the outlet state, encoded as the corresponding command value. */
function reading(
  { bank }: DeviceFacts,
  { orders }: SimulatedPduControlColumn,
  number: number,
): number {
  const { power } = shownOf(bank, number);
  const word = Object.entries(orders).find(([, command]) => command === power);
  return Number(word?.[0] ?? 0);
}

function stateOf(column: SimulatedPduStateColumn, { power, isPending }: ReportedOutlet): number {
  const { on, off, pendingOff = on, pendingOn = off } = column;
  if (power === 'on') return isPending ? pendingOff : on;
  return isPending ? pendingOn : off;
}

function shownOf(bank: OutletBank, number: number): ReportedOutlet {
  const found = bank.shown().find((each) => each.number === number);
  return found ?? { number, name: '', power: 'off', isPending: false };
}

function ownNumber(template: string, number: number): number {
  return Number(outletOid(template, number).split('.').at(-1));
}

function integer(oid: string, read: () => number): SnmpObject {
  return { oid, type: 'integer', read };
}

function text(oid: string, value: string): SnmpObject {
  return { oid, type: 'text', read: () => value };
}

function other({
  oid,
  value,
}: {
  readonly oid: string;
  readonly value: number | string;
}): SnmpObject {
  return typeof value === 'number' ? integer(oid, () => value) : text(oid, value);
}
