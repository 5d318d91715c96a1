/** Session and command errors, classified so that the operator knows what to fix. */
import { COMPLETION_CODE } from './message.ts';
import { RMCP_STATUS } from './rakp.ts';

/** The step at which the BMC stopped responding, in login order. */
export type LoginStep = 'opening' | 'name' | 'proof' | 'privilege' | 'command';

export type IpmiPrivilege = 'callback' | 'user' | 'operator' | 'administrator';

export type IpmiFault =
  /** `cause` is the network error, if there was one. */
  | {
      readonly kind: 'no-answer';
      readonly step: LoginStep;
      readonly waitedMs: number;
      readonly cause: string | undefined;
    }
  /**
   * The BMC's authentication code does not match the password, or the BMC rejected the client's authentication code.
   */
  | { readonly kind: 'wrong-password' }
  | { readonly kind: 'unknown-user' }
  /** The password is correct but the session key is not. `isSet` indicates whether a group key was given. */
  | { readonly kind: 'wrong-kg'; readonly isSet: boolean }
  | { readonly kind: 'not-allowed'; readonly what: 'privilege' | 'command' }
  /** The BMC has no free session. */
  | { readonly kind: 'busy'; readonly waitedMs: number }
  | { readonly kind: 'no-suite'; readonly tried: readonly number[] }
  /** Any other rejection of the login, with its status code. */
  | { readonly kind: 'login-refused'; readonly step: LoginStep; readonly status: number }
  | { readonly kind: 'command-refused'; readonly completion: number }
  /** The response contains no usable information. */
  | { readonly kind: 'useless-answer'; readonly what: string }
  /** The host name does not resolve, or the socket could not be opened. */
  | { readonly kind: 'unreachable'; readonly cause: string }
  | { readonly kind: 'canceled' }
  /** The login settings are invalid. */
  | { readonly kind: 'bad-login'; readonly what: string };

export type FaultContext = {
  readonly where: string;
  readonly username: string;
  readonly privilege: IpmiPrivilege;
};

/** Returns a one-sentence message that identifies the BMC, the problem and the fix. It never contains a secret. */
export function describeIpmiFault(fault: IpmiFault, said: FaultContext): string {
  const { where, username, privilege } = said;
  switch (fault.kind) {
    case 'no-answer':
      return describeSilence(fault, said);
    case 'wrong-password':
      return `${where}: login denied: wrong password for user ${username}`;
    case 'unknown-user':
      return `${where}: login denied: user ${username} does not exist or has no LAN access`;
    case 'wrong-kg':
      return fault.isSet
        ? `${where}: login denied: the group key kg does not match this BMC's`
        : `${where}: login denied: this BMC requires a group key; set kg`;
    case 'not-allowed':
      return fault.what === 'privilege'
        ? `${where}: not allowed: user ${username} does not have the ${privilege} privilege; raise the user's privilege on the BMC or lower privlvl`
        : `${where}: not allowed: privilege ${privilege} of user ${username} is too low for this command`;
    case 'busy':
      return `${where}: no session became available within ${fault.waitedMs} ms; close another session or try again later`;
    case 'no-suite':
      return `${where}: the BMC rejected cipher suite ${fault.tried.join(' and ')}; set cipher to one that it supports`;
    case 'login-refused':
      return `${where}: login refused with status 0x${hex(fault.status)} (${nameOf(RMCP_STATUS, fault.status)})`;
    case 'command-refused':
      return `${where}: command refused with completion code 0x${hex(fault.completion)} (${nameOf(COMPLETION_CODE, fault.completion)})`;
    case 'useless-answer':
      return `${where}: ${fault.what}`;
    case 'unreachable':
      return `${where} cannot be reached: ${fault.cause}`;
    case 'canceled':
      return 'the command was canceled';
    case 'bad-login':
      return fault.what;
  }
}

function describeSilence(
  fault: Extract<IpmiFault, { kind: 'no-answer' }>,
  { where, username }: FaultContext,
): string {
  const heard = fault.cause === undefined ? '' : ` (${fault.cause})`;
  const waited = `within ${fault.waitedMs} ms${heard}`;
  switch (fault.step) {
    case 'opening':
      return `no response from ${where} ${waited}`;
    case 'name':
      return `no response from ${where} to the login ${waited}, although it opened a session; some BMCs ignore unknown users (${username})`;
    case 'proof':
      return `no response from ${where} to the authentication of user ${username} ${waited}, although it recognized the user`;
    case 'privilege':
      return `no response from ${where} to the privilege request ${waited}, although user ${username} is logged in`;
    case 'command':
      return `no response from ${where} to a command ${waited}; the command may have been executed`;
  }
}

function hex(value: number): string {
  return value.toString(16).padStart(2, '0');
}

function nameOf(table: Readonly<Record<string, number>>, value: number): string {
  const name = Object.entries(table).find(([, each]) => each === value)?.[0] ?? 'unknown';
  return name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}
