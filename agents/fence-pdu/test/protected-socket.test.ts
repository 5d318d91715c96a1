import t from 'tap';
import { candidateFamilies } from '#src/detect.js';
import { GENERIC_FAMILY, PDU_FAMILIES } from '#src/families.js';
import { oidOf } from '#src/outlet-table.js';
import { isAsProtected } from '#src/protected-socket.js';

function element(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const head = length < 0x80 ? [tag, length] : [tag, 0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from(head), content]);
}

const bytes = (...values: number[]): Buffer => Buffer.from(values);

/** Builds an SNMPv3 message (RFC 3412) with the given flags and PDU type. */
function message(flags: number, pdu: number, padding = 4): Buffer {
  const header = [
    element(2, bytes(7)),
    element(2, bytes(0x7f, 0xff)),
    element(4, bytes(flags)),
    element(2, bytes(3)),
  ];
  const scoped = element(
    0x30,
    element(4, bytes(1)),
    element(4),
    element(pdu, Buffer.alloc(padding)),
  );
  const security = element(4, Buffer.alloc(20));
  return element(0x30, element(2, bytes(3)), element(0x30, ...header), security, scoped);
}

const REPORT = 0xa8;
const RESPONSE = 0xa2;

void t.test('a response with a lower security level than its request is rejected', (t) => {
  const sealed = message(3, 0x04);
  const rows: readonly [string, Buffer, 0 | 1 | 3, boolean][] = [
    ['a sealed answer to a sealed question', sealed, 3, true],
    [
      'an unsealed answer to a sealed question: anybody could say "off"',
      message(0, RESPONSE),
      3,
      false,
    ],
    ['an authenticated but open answer to a sealed question', message(1, RESPONSE), 3, false],
    ['an open answer to an authenticated question', message(0, RESPONSE), 1, false],
    ['an authenticated one', message(1, RESPONSE), 1, true],
    ['a report, which tells why a question was not taken', message(0, REPORT), 3, true],
    ['a long report', message(0, REPORT, 300), 3, true],
    ['an open question has open answers', message(0, RESPONSE), 0, true],
    ['a version 2c answer to a sealed question', element(0x30, element(2, bytes(1))), 3, false],
    ['a message cut short', message(0, REPORT).subarray(0, 20), 3, false],
    ['nothing', Buffer.alloc(0), 3, false],
  ];
  for (const [why, data, level, expected] of rows)
    t.equal(isAsProtected(data, level), expected, why);
  t.end();
});

void t.test("the family is detected from the device's sysObjectID", (t) => {
  const rows: readonly [string, string][] = [
    ['1.3.6.1.4.1.318.1.3.4.5', 'apc-rpdu'],
    ['1.3.6.1.4.1.318.1.3.4.5.1', 'apc-rpdu'],
    ['1.3.6.1.4.1.534.6.6.6', 'eaton-managed'],
    ['1.3.6.1.4.1.534.6.6.7', 'eaton-g3'],
    ['1.3.6.1.4.1.13742.6', 'raritan'],
    ['1.3.6.1.4.1.850.1', 'tripplite'],
    ['1.3.6.1.4.1.850.1.1.1', 'tripplite-lx'],
    ['1.3.6.1.4.1.476.1.42.3', 'emerson'],
  ];
  for (const [called, name] of rows) t.equal(candidateFamilies(called)[0]?.name, name);
  t.equal(
    candidateFamilies('1.3.6.1.4.1.318.1.3.4.40')[0]?.name,
    'apc-rpdu',
    'OID components must match completely, not by prefix',
  );
  t.equal(oidOf('1.2.{n-1}', { unit: 1, bank: 1, outlet: 3 }), '1.2.2');
  t.equal(oidOf('1.2.{u}.9.{n+1}.0', { unit: 4, bank: 1, outlet: 3 }), '1.2.4.9.4.0');
  t.equal(
    oidOf('.1.2', { unit: 1, bank: 1, outlet: 3 }),
    '1.2.3',
    'the outlet number is appended to an OID without a placeholder',
  );
  t.notOk(PDU_FAMILIES.some(({ name }) => name === (GENERIC_FAMILY as string)));
  t.end();
});
