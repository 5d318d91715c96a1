/** The login settings of a session, and their validation. */
import { fail, ok, type Result } from '@holdfast/base';
import { encodeUtf8 } from './bytes.ts';
import type { IpmiFault, IpmiPrivilege } from './fault.ts';
import { IPMI_SECRET_BYTES } from './keys.ts';
import { USERNAME_BYTES_MAX } from './rakp.ts';
import { type IpmiCipherSuite, suiteById } from './suites.ts';

export type IpmiLoginOptions = {
  readonly username: string;
  readonly password: string;
  /** K[G] as bytes. Empty or undefined if the BMC has none. */
  readonly kg?: Uint8Array | undefined;
  /** The cipher suites to try, in order, until the BMC accepts one. */
  readonly suites: readonly number[];
  readonly privilege: IpmiPrivilege;
  /** Whether the BMC looks up the user by name only, or by name and privilege. */
  readonly lookup?: 'name' | 'name-and-privilege';
  /** Retransmission interval for unanswered messages. */
  readonly repeatMs: number;
  /** Login timeout, including any wait for a free session. */
  readonly loginMs: number;
  readonly commandMs: number;
};

export type IpmiLogin = Omit<IpmiLoginOptions, 'suites' | 'kg' | 'lookup'> & {
  readonly suites: readonly IpmiCipherSuite[];
  readonly kg: Uint8Array | undefined;
  readonly lookup: 'name' | 'name-and-privilege';
};

export const PRIVILEGE_LEVEL: Readonly<Record<IpmiPrivilege, number>> = {
  callback: 1,
  user: 2,
  operator: 3,
  administrator: 4,
};

/** Validates the login settings. Error messages report an invalid length but never the value itself. */
export function readIpmiLogin(words: IpmiLoginOptions): Result<IpmiLogin, IpmiFault> {
  const lengths: readonly (readonly [string, Uint8Array, number])[] = [
    ['username', encodeUtf8(words.username), USERNAME_BYTES_MAX],
    ['password', encodeUtf8(words.password), IPMI_SECRET_BYTES],
    ['kg', words.kg ?? new Uint8Array(), IPMI_SECRET_BYTES],
  ];
  for (const [name, { length }, max] of lengths) {
    if (length > max) return bad(`${name} is ${length} bytes long; IPMI 2.0 allows at most ${max}`);
  }
  const suites: IpmiCipherSuite[] = [];
  for (const id of words.suites) {
    const suite = suiteById(id);
    if (suite === undefined)
      return bad(`cipher suite ${id} is not supported; use 17 or 3, or 1, 2, 6, 7, 8, 15, 16`);
    suites.push(suite);
  }
  if (suites.length === 0) return bad('no cipher suite is specified');
  const kg = words.kg === undefined || words.kg.every((byte) => byte === 0) ? undefined : words.kg;
  return ok({ ...words, suites, kg, lookup: words.lookup ?? 'name' });
}

function bad(what: string): Result<never, IpmiFault> {
  return fail({ kind: 'bad-login', what });
}
