/** The state, inputs and effects of the IPMI session state machine. */
import { instantAfter, type Instant, milliseconds } from '@holdfast/base';
import { encodeUint32 } from './bytes.ts';
import { hmac } from './crypto.ts';
import type { IpmiFault, LoginStep } from './fault.ts';
import type { RakpExchange, IpmiSessionKeys } from './keys.ts';
import type { IpmiLogin } from './login.ts';
import type { IpmiCommand } from './message.ts';
import type { IpmiProtection } from './seal.ts';
import type { IpmiCipherSuite } from './suites.ts';
import type { IpmiSequenceWindow } from './window.ts';

/** A command with a number chosen by the caller. The result carries the same number. */
export type NumberedCommand = {
  readonly number: number;
  readonly command: IpmiCommand;
  /** Whether the command is idempotent. If not, it is never retransmitted. */
  readonly isRepeatable: boolean;
};

export type SessionInput =
  | { readonly kind: 'open' }
  | { readonly kind: 'datagram'; readonly bytes: Uint8Array }
  /** A network error that may explain a missing response, such as connection refused or no route to host. */
  | { readonly kind: 'trouble'; readonly cause: string }
  | { readonly kind: 'ask'; readonly ask: NumberedCommand }
  /** Closes the session. No command may be outstanding. */
  /** Fails the outstanding and queued commands, so that they are not sent again. The session stays open. */
  | { readonly kind: 'cancel' }
  | { readonly kind: 'leave' }
  | { readonly kind: 'tick' };

export type SessionEffect =
  | { readonly kind: 'send'; readonly bytes: Uint8Array }
  | { readonly kind: 'opened'; readonly suite: number }
  | { readonly kind: 'answered'; readonly ask: number; readonly data: Uint8Array }
  | { readonly kind: 'failed'; readonly ask: number; readonly fault: IpmiFault }
  /** The last effect of a session. `fault` is undefined if the session was closed normally. */
  | { readonly kind: 'ended'; readonly fault: IpmiFault | undefined };

export type SessionState = {
  readonly login: IpmiLogin;
  /** 32 secret bytes from which all random values of the session are derived. */
  readonly seed: Uint8Array;
  drawn: number;
  /** The most recent network error. */
  cause: string | undefined;
  readonly waiting: NumberedCommand[];
  phase: SessionPhase;
};

export type SessionPhase =
  | { readonly kind: 'new' }
  | {
      readonly kind: 'opening';
      /** Earlier attempts whose Open Session Request got no response. */
      readonly unanswered: readonly LoginAttempt[];
      readonly attempt: LoginAttempt;
      readonly pending: PendingHandshake;
    }
  | {
      readonly kind: 'greeting';
      readonly attempt: LoginAttempt;
      readonly managedId: number;
      readonly consoleRandom: Uint8Array;
      readonly pending: PendingHandshake;
    }
  | {
      readonly kind: 'proving';
      readonly attempt: LoginAttempt;
      readonly exchange: RakpExchange;
      readonly keys: IpmiSessionKeys;
      readonly pending: PendingHandshake;
    }
  /** The BMC has no free session. The login is retried at `until`. */
  | { readonly kind: 'resting'; readonly attempt: LoginAttempt; readonly until: Instant }
  | {
      readonly kind: 'raising';
      readonly attempt: LoginAttempt;
      readonly link: OpenSession;
      readonly current: PendingCommand;
    }
  | {
      readonly kind: 'ready';
      readonly link: OpenSession;
      current: PendingCommand | undefined;
    }
  | {
      readonly kind: 'leaving';
      readonly link: OpenSession;
      readonly current: PendingCommand;
    }
  | { readonly kind: 'over' };

/** One login attempt. Several may be made before `giveUpAt`. */
export type LoginAttempt = {
  readonly number: number;
  /** The suites that the BMC has not rejected, starting with that of this attempt. */
  readonly suites: readonly IpmiCipherSuite[];
  /** The reason why an earlier suite was rejected, unless the BMC only lacks its algorithms. */
  readonly refusal?: IpmiFault | undefined;
  readonly suite: IpmiCipherSuite;
  readonly consoleId: number;
  readonly startedAt: Instant;
  readonly giveUpAt: Instant;
  /** The furthest step reached by any attempt. This is the step at which the BMC stopped responding. */
  furthest: LoginStep;
  /** Whether a message was retransmitted. If so, the two sides may be working from different responses. */
  wasRepeated: boolean;
};

/** A handshake message that is waiting for its response. */
export type PendingHandshake = { readonly bytes: Uint8Array; repeatAt: Instant; sent: number };

/** A command that is waiting for its response. */
export type PendingCommand = {
  readonly ask: NumberedCommand;
  /** The message number. The response carries the same number. */
  readonly sequence: number;
  readonly askedAt: Instant;
  readonly giveUpAt: Instant;
  repeatAt: Instant;
  /** The transient error from the BMC that caused this retry. */
  readonly refusal?: IpmiFault | undefined;
};

/** An open session. */
export type OpenSession = {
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
export function drawRandomBytes(state: SessionState, length: number): Uint8Array {
  state.drawn += 1;
  return hmac('sha256', state.seed, encodeUint32(state.drawn)).subarray(0, length);
}

export function deadlineAfter(now: Instant, ms: number): Instant {
  return instantAfter(now, milliseconds(ms));
}

/** Ends the session and fails all queued commands with the same error. */
export function endSession(state: SessionState, fault: IpmiFault | undefined): SessionEffect[] {
  state.phase = { kind: 'over' };
  const waiting = state.waiting.splice(0);
  const lost: IpmiFault = fault ?? { kind: 'useless-answer', what: 'the session was closed' };
  return [
    ...waiting.map(({ number }): SessionEffect => ({
      kind: 'failed',
      ask: number,
      fault: lost,
    })),
    { kind: 'ended', fault },
  ];
}
