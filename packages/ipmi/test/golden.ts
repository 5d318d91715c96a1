/** Loads the datagrams of recorded sessions between ipmitool and two BMCs. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { decodeIpmiPacket, IPMI_PAYLOAD_TYPE, type RmcpPlusPacket } from '#src/packet.js';

const DIRECTORY = join(GOLDEN, 'ipmi');

export type Datagram = { readonly from: 'console' | 'bmc'; readonly bytes: Buffer };

/** Returns the names of the recordings. */
export function recordings(): readonly string[] {
  return readdirSync(DIRECTORY)
    .filter((name) => name.endsWith('.txt'))
    .map((name) => name.slice(0, -'.txt'.length));
}

export function recording(name: string): readonly Datagram[] {
  const lines = readFileSync(join(DIRECTORY, `${name}.txt`), 'utf8')
    .trim()
    .split('\n');
  return lines.map((line) => {
    const [, direction, , hex = ''] = line.split(' ');
    return { from: direction === 'C>S' ? 'console' : 'bmc', bytes: Buffer.from(hex, 'hex') };
  });
}

/** Returns the first packet with the given payload type. Throws if there is none. */
export function firstOf(
  datagrams: readonly Datagram[],
  type: keyof typeof IPMI_PAYLOAD_TYPE,
): RmcpPlusPacket {
  for (const { bytes } of datagrams) {
    const packet = decodeIpmiPacket(bytes);
    if (packet?.kind === 'plus' && packet.payloadType === IPMI_PAYLOAD_TYPE[type]) return packet;
  }
  throw new Error(`there is no ${type}`);
}

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
