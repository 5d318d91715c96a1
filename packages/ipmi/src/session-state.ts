/** The state, inputs and effects of the IPMI session state machine. */
import { instantAfter, type Instant, milliseconds } from '@holdfast/base';
import { encodeIpmiUint32 } from './bytes.ts';
import { ipmiHmac } from './crypto.ts';
import type { IpmiFault, IpmiLoginStep } from './fault.ts';
import type { RakpExchange, IpmiSessionKeys } from './keys.ts';
import type { IpmiLogin } from './login.ts';
import type { IpmiCommand } from './message.ts';
import type { IpmiProtection } from './seal.ts';
import type { IpmiCipherSuite } from './suites.ts';
import type { IpmiSequenceWindow } from './window.ts';

/** A command with a number chosen by the caller. The result carries the same number. */
export type NumberedIpmiCommand = {
  readonly number: number;
  readonly command: IpmiCommand;
  /** Whether the command is idempotent. If not, it is never retransmitted. */
  readonly isRepeatable: boolean;
};

export type IpmiSessionInput =
  | { readonly kind: 'open' }
  | { readonly kind: 'datagram'; readonly bytes: Uint8Array }
  /** A network error that may explain a missing response, such as connection refused or no route to host. */
  | { readonly kind: 'trouble'; readonly cause: string }
  | { readonly kind: 'ask'; readonly ask: NumberedIpmiCommand }
  /** Closes the session. No command may be outstanding. */
  | { readonly kind: 'leave' }
  | { readonly kind: 'tick' };

export type IpmiSessionEffect =
  | { readonly kind: 'send'; readonly bytes: Uint8Array }
  | { readonly kind: 'opened'; readonly suite: number }
  | { readonly kind: 'answered'; readonly ask: number; readonly data: Uint8Array }
  | { readonly kind: 'failed'; readonly ask: number; readonly fault: IpmiFault }
  /** The last effect of a session. `fault` is undefined if the session was closed normally. */
  | { readonly kind: 'ended'; readonly fault: IpmiFault | undefined };

export type IpmiSessionState = {
  readonly login: IpmiLogin;
  /** 32 secret bytes from which all random values of the session are derived. */
  readonly seed: Uint8Array;
  drawn: number;
  /** The most recent network error. */
  cause: string | undefined;
  readonly waiting: NumberedIpmiCommand[];
  phase: IpmiSessionPhase;
};

export type IpmiSessionPhase =
  | { readonly kind: 'new' }
  | {
      readonly kind: 'opening';
      readonly attempt: IpmiLoginAttempt;
      readonly pending: PendingIpmiHandshake;
    }
  | {
      readonly kind: 'greeting';
      readonly attempt: IpmiLoginAttempt;
      readonly managedId: number;
      readonly consoleRandom: Uint8Array;
      readonly pending: PendingIpmiHandshake;
    }
  | {
      readonly kind: 'proving';
      readonly attempt: IpmiLoginAttempt;
      readonly exchange: RakpExchange;
      readonly keys: IpmiSessionKeys;
      readonly pending: PendingIpmiHandshake;
    }
  /** The BMC has no free session. The login is retried at `until`. */
  | { readonly kind: 'resting'; readonly attempt: IpmiLoginAttempt; readonly until: Instant }
  | {
      readonly kind: 'raising';
      readonly attempt: IpmiLoginAttempt;
      readonly link: OpenIpmiSession;
      readonly current: PendingIpmiCommand;
    }
  | {
      readonly kind: 'ready';
      readonly link: OpenIpmiSession;
      current: PendingIpmiCommand | undefined;
    }
  | {
      readonly kind: 'leaving';
      readonly link: OpenIpmiSession;
      readonly current: PendingIpmiCommand;
    }
  | { readonly kind: 'over' };

/** One login attempt. Several may be made before `giveUpAt`. */
export type IpmiLoginAttempt = {
  readonly number: number;
  /** Index into the login's list of cipher suites. */
  readonly suiteIndex: number;
  readonly suite: IpmiCipherSuite;
  readonly consoleId: number;
  readonly startedAt: Instant;
  readonly giveUpAt: Instant;
  /** The furthest step that any attempt reached, which is where the BMC stopped responding. */
  furthest: IpmiLoginStep;
  /** Whether a message was retransmitted. If so, the two sides may be working from different responses. */
  wasRepeated: boolean;
};

/** A handshake message that is waiting for its response. */
export type PendingIpmiHandshake = { readonly bytes: Uint8Array; repeatAt: Instant; sent: number };

/** A command that is waiting for its response. */
export type PendingIpmiCommand = {
  readonly ask: NumberedIpmiCommand;
  /** The message number. The response carries the same number. */
  readonly sequence: number;
  readonly askedAt: Instant;
  readonly giveUpAt: Instant;
  repeatAt: Instant;
  /** The transient error from the BMC that caused this retry. */
  readonly refusal?: IpmiFault | undefined;
};

/** An open session. */
export type OpenIpmiSession = {
  readonly protection: IpmiProtection;
  readonly consoleId: number;
  readonly managedId: number;
  /** Sequence number of the last packet sent. */
  sent: number;
  /** Number of the last message sent. */
  asked: number;
  readonly received: IpmiSequenceWindow;
};

/** Returns `length` fresh pseudorandom bytes. `length` must be at most 32. */
export function drawIpmiRandomBytes(state: IpmiSessionState, length: number): Uint8Array {
  state.drawn += 1;
  return ipmiHmac('sha256', state.seed, encodeIpmiUint32(state.drawn)).subarray(0, length);
}

export function ipmiDeadlineAfter(now: Instant, ms: number): Instant {
  return instantAfter(now, milliseconds(ms));
}

/** Ends the session and fails all queued commands with the same error. */
export function endSession(
  state: IpmiSessionState,
  fault: IpmiFault | undefined,
): IpmiSessionEffect[] {
  state.phase = { kind: 'over' };
  const waiting = state.waiting.splice(0);
  const lost: IpmiFault = fault ?? { kind: 'useless-answer', what: 'the session was closed' };
  return [
    ...waiting.map(({ number }): IpmiSessionEffect => ({
      kind: 'failed',
      ask: number,
      fault: lost,
    })),
    { kind: 'ended', fault },
  ];
}
