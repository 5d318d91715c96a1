/**
 * The code that lets one host join without SSH. It contains the address to connect to and a one-time secret.
 * Look-alike letters and digits are treated as equal, and a checksum detects typos before any connection is made.
 */
import { fail, ok, type Result, sha256 } from '@holdfast/base';
import { addressBits, addressOfBits } from '@holdfast/base/addresses';

export type JoinCode = {
  readonly address: string;
  readonly port: number;
  readonly secret: Uint8Array;
};

/** The secret has 88 bits, so an IPv4 code including its checksum has eight groups of four characters. */
export const JOIN_SECRET_BYTES = 11;

/** Crockford's Base32 alphabet, which omits I, L, O and U. */
const LETTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const LETTER_BITS = 5;
const PORT_BITS = 16;
const GROUP = 4;
/**
 * With 20 checksum bits, about one mistyped code in a million is accepted. Such a code could refer to a different
 * host.
 */
const CHECK_BITS_MIN = 20;

export function formatJoinCode({ address, port, secret }: JoinCode): string {
  const content = [
    address.includes(':') ? '1' : '0',
    addressBits(address),
    bitsOf(port, PORT_BITS),
    ...[...secret].map((byte) => bitsOf(byte, 8)),
  ].join('');
  const letters = withCheck(content).match(new RegExp(`.{${LETTER_BITS}}`, 'g')) ?? [];
  const text = letters.map((each) => LETTERS[Number.parseInt(each, 2)]).join('');
  return (text.match(new RegExp(`.{1,${GROUP}}`, 'g')) ?? []).join('-');
}

export function parseJoinCode(text: string): Result<JoinCode, string> {
  const letters = text
    .toUpperCase()
    .replace(/[\s-]/g, '')
    .replace(/[IL]/g, '1')
    .replaceAll('O', '0');
  const values = Array.from(letters, (letter) => LETTERS.indexOf(letter));
  const bits = values.map((value) => bitsOf(Math.max(0, value), LETTER_BITS)).join('');
  const portAt = 1 + (bits.startsWith('1') ? 128 : 32);
  const secretAt = portAt + PORT_BITS;
  const content = bits.slice(0, secretAt + JOIN_SECRET_BYTES * 8);
  if (values.includes(-1) || bits !== withCheck(content))
    return fail('invalid join code: compare it with the code printed by crm cluster invite');
  const secret = Array.from({ length: JOIN_SECRET_BYTES }, (_, index) =>
    Number.parseInt(bits.slice(secretAt + index * 8, secretAt + index * 8 + 8), 2),
  );
  return ok({
    address: addressOfBits(bits.slice(1, portAt)),
    port: Number.parseInt(bits.slice(portAt, secretAt), 2),
    secret: Uint8Array.from(secret),
  });
}

/** Appends a checksum of `content` that fills the last characters of the code. */
function withCheck(content: string): string {
  const length = Math.ceil((content.length + CHECK_BITS_MIN) / LETTER_BITS) * LETTER_BITS;
  const checksum = bitsOf(Number.parseInt(sha256(content).slice(0, 6), 16), 24);
  return content + checksum.slice(0, length - content.length);
}

function bitsOf(value: number, length: number): string {
  return value.toString(2).padStart(length, '0');
}
