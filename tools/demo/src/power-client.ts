/** Controls the demonstration's power devices and reads their event logs. */
import {
  askLabControl,
  type OutletCommand,
  type LabStatus,
  type PduEvent,
  pduPowerCutOrders,
} from '@holdfast/lab';
import { bmcOf, type PduName } from './devices.ts';
import { type DemoNodeName, NODE_NAMES, outletOf } from './paths.ts';

/** Time limit for switching an outlet. A power-off does not complete until the machine's last process has exited. */
const SWITCH_LIMIT_MS = 20_000;

type Device = LabStatus['devices'][number];

export type PowerClient = {
  /** Returns the status of a PDU, by default the first. */
  status(device?: PduName): Promise<Device>;
  switch(name: DemoNodeName, command: OutletCommand, device?: PduName): Promise<void>;
  fault(
    fault: { readonly lie?: boolean; readonly silent?: boolean; readonly switchMs?: number },
    device?: string,
  ): Promise<void>;
  /** Returns the events of all devices and machines whose `seq` is greater than `after`. */
  events(after: number): Promise<PduEvent[]>;
  /** Returns the `seq` of the last event. */
  cursor(): Promise<number>;
  /** Returns the power-off commands that nodes have sent since `after`. */
  shots(after: number, target?: DemoNodeName): Promise<PduEvent[]>;
};

export function powerClient(controlPath: string): PowerClient {
  const events = async (after: number): Promise<PduEvent[]> => {
    const answer = await askLabControl(controlPath, { do: 'events', after });
    return (answer as { events: PduEvent[] }).events;
  };
  return {
    status: async (device = 'rack-pdu') => {
      const { devices } = (await askLabControl(controlPath, { do: 'status' })) as LabStatus;
      const found = devices.find(({ name }) => name === device);
      if (found === undefined) throw new Error(`the lab has no device named ${device}`);
      return found;
    },
    switch: async (name, command, device = 'rack-pdu') => {
      const request = { do: 'switch', device, outlet: outletOf(name), command };
      await askLabControl(controlPath, request, SWITCH_LIMIT_MS);
    },
    fault: async (fault, device = 'rack-pdu') => {
      await askLabControl(controlPath, { do: 'fault', device, ...fault });
    },
    events,
    cursor: async () => (await events(0)).at(-1)?.seq ?? 0,
    shots: async (after, target) =>
      pduPowerCutOrders(await events(after)).filter(
        (shot) => target === undefined || nodeOfPowerEvent(shot) === target,
      ),
  };
}

/** Returns the node that a power event concerns. A BMC controls one machine, and a PDU has an outlet for each. */
export function nodeOfPowerEvent(event: PduEvent): DemoNodeName | undefined {
  const ofBmc = NODE_NAMES.find((name) => event.device === bmcOf(name));
  if (ofBmc !== undefined || !('outlet' in event)) return ofBmc;
  return NODE_NAMES[event.outlet - 1];
}
