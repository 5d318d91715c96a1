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
import { WAIT_LIMIT_MS } from './waits.ts';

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
  /** Returns the name of the machine for each loss of power since `after`. */
  poweredOff(after: number): Promise<string[]>;
};

export function powerClient(controlPath: string): PowerClient {
  const send = (request: object): Promise<unknown> =>
    askLabControl(controlPath, request, WAIT_LIMIT_MS);
  const events = async (after: number): Promise<PduEvent[]> => {
    const answer = await send({ do: 'events', after });
    return (answer as { events: PduEvent[] }).events;
  };
  return {
    status: async (device = 'rack-pdu') => {
      const { devices } = (await send({ do: 'status' })) as LabStatus;
      const found = devices.find(({ name }) => name === device);
      if (found === undefined) throw new Error(`the lab has no device named ${device}`);
      return found;
    },
    switch: async (name, command, device = 'rack-pdu') => {
      const request = { do: 'switch', device, outlet: outletOf(name), command };
      await send(request);
    },
    fault: async (fault, device = 'rack-pdu') => {
      await send({ do: 'fault', device, ...fault });
    },
    events,
    cursor: async () => (await events(0)).at(-1)?.seq ?? 0,
    poweredOff: async (after) =>
      (await events(after)).flatMap((event) =>
        event.kind === 'machine' && event.power === 'off' ? [event.machine] : [],
      ),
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
