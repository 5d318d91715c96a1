/** Builds the "wrong digest" report (RFC 3414 §3.2, step 6), the only report that net-snmp does not send itself. */
import {
  derBytes,
  derContentAt,
  derElement,
  DER_INTEGER,
  DER_OBJECT_ID,
  DER_OCTETS,
  DER_SEQUENCE,
} from '@holdfast/certificates';

const REPORT = 0xa8;
const COUNTER_32 = 0x41;
/** usmStatsWrongDigests.0 = 1.3.6.1.6.3.15.1.1.5.0 */
const WRONG_DIGESTS = [0x2b, 6, 1, 6, 3, 15, 1, 1, 5, 0];

type Engine = { readonly id: Buffer; readonly boots: number; readonly time: number };

/** Returns the report for the SNMPv3 message `data`, or undefined if `data` is not such a message. */
export function snmpWrongDigestReport(data: Buffer, engine: Engine): Buffer | undefined {
  const message = derContentAt(data, 0, DER_SEQUENCE);
  const version = message && derContentAt(data, message.from, DER_INTEGER);
  const header = version && derContentAt(data, version.to, DER_SEQUENCE);
  const id = header && derContentAt(data, header.from, DER_INTEGER);
  if (id === undefined) return undefined;
  const empty = derElement(DER_OCTETS);
  const security = derElement(
    DER_SEQUENCE,
    derElement(DER_OCTETS, engine.id),
    number(engine.boots),
    number(engine.time),
    ...[empty, empty, empty],
  );
  const counter = derElement(
    DER_SEQUENCE,
    derElement(DER_OBJECT_ID, derBytes(...WRONG_DIGESTS)),
    derElement(COUNTER_32, derBytes(1)),
  );
  const report = derElement(
    REPORT,
    number(0),
    number(0),
    number(0),
    derElement(DER_SEQUENCE, counter),
  );
  return derElement(
    DER_SEQUENCE,
    number(3),
    derElement(
      DER_SEQUENCE,
      derElement(DER_INTEGER, data.subarray(id.from, id.to)),
      number(65_507),
      derElement(DER_OCTETS, derBytes(0)),
      number(3),
    ),
    derElement(DER_OCTETS, security),
    derElement(DER_SEQUENCE, derElement(DER_OCTETS, engine.id), empty, report),
  );
}

/** Encodes a non-negative integer below 2^31. */
function number(value: number): Buffer {
  const content = Buffer.alloc(5);
  content.writeUInt32BE(value, 1);
  let from = 0;
  while (from < 4 && content[from] === 0 && (content[from + 1] ?? 0) < 0x80) from += 1;
  return derElement(DER_INTEGER, content.subarray(from));
}
