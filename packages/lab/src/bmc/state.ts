/** The session state of a simulated BMC and the interface to its environment. */
import type {
  IpmiCipherSuite,
  RakpExchange,
  IpmiSessionKeys,
  IpmiProtection,
  IpmiSequenceWindow,
} from '@holdfast/ipmi';
import type { SimulatedBmcConfig, SimulatedBmcUser } from './config.ts';
import type { OutletCommand } from '../command.ts';

export type SimulatedBmc = {
  readonly config: SimulatedBmcConfig;
  /** The 16-byte GUID of the BMC. */
  readonly guid: Uint8Array;
  /** Sessions by the session ID that the BMC assigned. */
  readonly sessions: Map<number, SimulatedBmcSession>;
  opened: number;
};

export type SimulatedBmcSession = {
  readonly managedId: number;
  readonly consoleId: number;
  readonly suite: IpmiCipherSuite;
  /**
   * The Open Session Request. Together with the sender in `from`, it is used to match a retransmitted request to its
   * session.
   */
  readonly request: Uint8Array;
  readonly from: string;
  /** Time of the last activity, in milliseconds on the BMC's clock. */
  heardAt: number;
  stage: SimulatedBmcSessionPhase;
};

/**
 * The phase of a session. `rakp` is the message that started the phase and `answer` is its response, which is
 * replayed if the message is retransmitted.
 */
export type SimulatedBmcSessionPhase =
  | { readonly kind: 'opened' }
  | {
      readonly kind: 'named';
      readonly user: SimulatedBmcUser;
      readonly exchange: RakpExchange;
      readonly rakp: Uint8Array;
      readonly answer: Uint8Array;
    }
  | SimulatedBmcActivePhase;

export type SimulatedBmcActivePhase = {
  readonly kind: 'active';
  readonly user: SimulatedBmcUser;
  readonly keys: IpmiSessionKeys;
  readonly protection: IpmiProtection;
  readonly rakp: Uint8Array;
  readonly answer: Uint8Array;
  /** The maximum privilege level requested at login. */
  readonly limit: number;
  level: number;
  readonly received: IpmiSequenceWindow;
  sent: number;
  /** The most recent request and its response. */
  last: { readonly request: Uint8Array; readonly response: Uint8Array } | undefined;
};

/**
 * The environment of a simulated BMC: the machine that it controls and the current time. All side effects of a
 * datagram go through this interface.
 */
export type SimulatedBmcWorld = {
  readonly now: number;
  /** The sender of the datagram. */
  readonly from: string;
  readonly random: (bytes: number) => Uint8Array;
  readonly power: () => 'on' | 'off';
  /** Issues a power command. Returns false if it is refused. */
  readonly order: (command: OutletCommand, user: string) => boolean;
  readonly tell: (what: 'opened' | 'closed' | 'busy' | 'denied', user: string) => void;
  /** Whether logins are currently rejected. */
  readonly isBusy: boolean;
  /** Called once per command. Returns true if the command should be rejected as busy. */
  readonly isNodeBusy: () => boolean;
};

/** Time after which an incomplete login is discarded. */
const HALF_OPEN_MS = 5000;

/** Drops sessions that have been idle for too long. */
export function expireBmcSessions(
  { config, sessions }: SimulatedBmc,
  world: SimulatedBmcWorld,
): void {
  for (const [id, session] of sessions) {
    const isActive = session.stage.kind === 'active';
    if (world.now - session.heardAt < (isActive ? config.idleMs : HALF_OPEN_MS)) continue;
    sessions.delete(id);
    if (session.stage.kind === 'active') world.tell('closed', session.stage.user.name);
  }
}

export function countActiveBmcSessions({ sessions }: SimulatedBmc, user?: string): number {
  return [...sessions.values()].filter(
    ({ stage }) => stage.kind === 'active' && (user === undefined || stage.user.name === user),
  ).length;
}

export function isSameBytes(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}
