/**
 * The keys and authentication codes that both sides derive from their shared secrets and the handshake (IPMI v2.0
 * §13.28 to §13.32).
 */
import { ipmiBytes, concat, encodeUint32, padBytes, encodeUtf8 } from './bytes.ts';
import { hmac } from './crypto.ts';
import type { IpmiCipherSuite } from './suites.ts';

export const IPMI_SECRET_BYTES = 20;

/** The handshake values that the authentication codes cover. */
export type RakpExchange = {
  readonly suite: IpmiCipherSuite;
  readonly consoleId: number;
  readonly managedId: number;
  readonly consoleRandom: Uint8Array;
  readonly managedRandom: Uint8Array;
  readonly guid: Uint8Array;
  readonly role: number;
  readonly username: Uint8Array;
};

/** The session's keys. K1 signs and K2 encrypts. */
export type IpmiSessionKeys = {
  readonly session: Uint8Array;
  readonly signing: Uint8Array;
  readonly sealing: Uint8Array;
};

/** Returns K[UID], the password zero-padded to 20 bytes. */
export function ipmiUserKey(password: string): Uint8Array {
  return padBytes(encodeUtf8(password), IPMI_SECRET_BYTES);
}

/** Returns the code with which the BMC proves that it knows the user's key (RAKP message 2). */
export function rakp2Proof(exchange: RakpExchange, user: Uint8Array): Uint8Array {
  const { suite, consoleId, managedId, consoleRandom, managedRandom, guid } = exchange;
  return hmac(
    suite.hash,
    user,
    encodeUint32(consoleId),
    encodeUint32(managedId),
    consoleRandom,
    managedRandom,
    guid,
    identity(exchange),
  );
}

/** Returns the console's authentication code (RAKP message 3). */
export function rakp3Proof(exchange: RakpExchange, user: Uint8Array): Uint8Array {
  const { suite, consoleId, managedRandom } = exchange;
  return hmac(suite.hash, user, managedRandom, encodeUint32(consoleId), identity(exchange));
}

/** Derives the session keys. `group` is K[G], or the user's key if the BMC has no group key. */
export function ipmiSessionKeys(exchange: RakpExchange, group: Uint8Array): IpmiSessionKeys {
  const { suite, consoleRandom, managedRandom } = exchange;
  const session = hmac(suite.hash, group, consoleRandom, managedRandom, identity(exchange));
  return {
    session,
    signing: hmac(suite.hash, session, constant(1)),
    sealing: hmac(suite.hash, session, constant(2)),
  };
}

/** Returns the code with which the BMC proves that it derived the same session key (RAKP message 4). */
export function rakp4Proof(exchange: RakpExchange, { session }: IpmiSessionKeys): Uint8Array {
  const { suite, consoleRandom, managedId, guid } = exchange;
  const whole = hmac(suite.hash, session, consoleRandom, encodeUint32(managedId), guid);
  return whole.subarray(0, suite.proofBytes);
}

function identity({ role, username }: RakpExchange): Uint8Array {
  return concat(ipmiBytes(role, username.length), username);
}

function constant(value: number): Uint8Array {
  return new Uint8Array(IPMI_SECRET_BYTES).fill(value);
}
