/** An SNMP agent on loopback that serves a list of objects and records writes without executing them. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type FenceOutcome, hostAgentContext } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import snmp, { type Agent, type SnmpPdu, type Varbind } from 'net-snmp';
import type { Test } from 'tap';
import { agent } from '#src/agent.js';
import { freePort } from './device.ts';

const ENTERPRISES = '1.3.6.1.4.1.';
const { ObjectType, PduType } = snmp;

/** OIDs are relative to `enterprises`. The key `model` is the sysObjectID. */
export type Objects = Record<string, number | string>;

type ScriptedPdu = {
  objects: Objects;
  /** The version field is 0 for SNMPv1 and 1 for v2c. */
  ignores: (version: number, oid: string) => boolean;
  /** The version field of each datagram received. */
  readonly versions: (number | undefined)[];
  readonly writes: string[];
  readonly act: (action: string, more?: object) => Promise<FenceOutcome>;
};

export async function scriptedPdu(t: Test, objects: Objects): Promise<ScriptedPdu> {
  const port = await freePort();
  const socket = createSocket('udp4');
  const server = snmp.createAgent(
    {
      port,
      address: '127.0.0.1',
      accessControlModelType: snmp.AccessControlModelType.None,
      dgramModule: { createSocket: () => socket },
    },
    () => undefined,
  );
  server.getAuthorizer().addCommunity('private');
  t.teardown(() => {
    server.close();
  });
  const context = hostAgentContext(processHost, {
    env: {},
    stateFolder: '/nonexistent',
    log: () => undefined,
  });
  const given = {
    ip: '127.0.0.1',
    ipport: String(port),
    plug: '2',
    power_timeout: '0',
    retry_on: '0',
    discharge_time: '0',
  };
  const pdu: ScriptedPdu = {
    objects,
    ignores: () => false,
    versions: [],
    writes: [],
    act: (action, more = {}) => agent.perform({ ...given, action, ...more }, context),
  };
  socket.on('message', (data) => pdu.versions.push(data[data.indexOf(2) + 2]));
  serve(server, pdu);
  await once(socket, 'listening');
  return pdu;
}

function serve(server: Agent, pdu: ScriptedPdu): void {
  const handle: Agent['getRequest'] = (socket, message, peer) => {
    const request = message.pdu;
    if (pdu.ignores(message.version, request.varbinds[0]?.oid ?? '')) return;
    const response = request.getResponsePduForRequest();
    response.varbinds = request.varbinds.map((each) => respond(pdu, request, each));
    if (message.version === 0 && response.varbinds.some((each) => snmp.isVarbindError(each))) {
      response.errorStatus = snmp.ErrorStatus.NoSuchName;
      response.errorIndex = 1;
      response.varbinds = request.varbinds;
    }
    server.sendResponse(socket, peer, message, response);
  };
  server.getRequest = server.getNextRequest = server.getBulkRequest = server.setRequest = handle;
}

function respond(pdu: ScriptedPdu, { type }: SnmpPdu, asked: Varbind): Varbind {
  const { oid } = asked;
  if (type === PduType.SetRequest) {
    const suffix = asked.type === ObjectType.Gauge ? 'u' : '';
    pdu.writes.push(`${oid.slice(ENTERPRISES.length)}=${String(asked.value)}${suffix}`);
    return asked;
  }
  const all = Object.entries(pdu.objects).map(varbindOf);
  if (type === PduType.GetRequest)
    return (
      all.find((each) => each.oid === oid) ?? { oid, type: ObjectType.NoSuchObject, value: null }
    );
  const later = all.filter((each) => compare(each.oid, oid) > 0);
  return (
    later.sort((a, b) => compare(a.oid, b.oid))[0] ?? {
      oid,
      type: ObjectType.EndOfMibView,
      value: null,
    }
  );
}

const { compare } = new Intl.Collator('en', { numeric: true });

function varbindOf([key, value]: [string, number | string]): Varbind {
  if (key === 'model')
    return { oid: '1.3.6.1.2.1.1.2.0', type: ObjectType.OID, value: `${ENTERPRISES}${value}` };
  const type = typeof value === 'number' ? ObjectType.Integer : ObjectType.OctetString;
  return { oid: `${ENTERPRISES}${key}`, type, value };
}
