/**
 * Types and helpers shared by both PDU console styles: the device state that they display, their input and their
 * output.
 */
import type { OutletCommand } from '../command.ts';
import type { ReportedOutlet } from '../bank.ts';

export type ConsoleView = {
  readonly name: string;
  readonly user: string;
  readonly outlets: readonly ReportedOutlet[];
  /** Sends a command to the device. Returns false if the device refuses it. */
  readonly order: (outlet: number, command: OutletCommand) => boolean;
};

export type PduConsoleInput =
  /** A user has just logged in. */
  | { readonly kind: 'login' }
  | { readonly kind: 'line'; readonly line: string }
  /** The Escape key, which goes back one screen. */
  | { readonly kind: 'escape' }
  /** Ctrl-C, which returns to the initial screen. */
  | { readonly kind: 'interrupt' };

export type ConsoleReply = { readonly text: string; readonly leaves: boolean };

/** A console as a state machine. Its state is one user's position in the console. */
export type ConsoleMachine = {
  readonly type: (typed: PduConsoleInput, view: ConsoleView) => ConsoleReply;
};

const NEW_LINE = '\r\n';

export function consoleReply(lines: readonly string[], prompt: string): ConsoleReply {
  return { text: [...lines, prompt].join(NEW_LINE), leaves: false };
}

/** Returns the banner by which management clients identify the console type. */
export function consoleBanner({ name, user }: ConsoleView, firmware: string): string[] {
  return [
    '',
    `American Power Conversion               Network Management Card AOS      ${firmware}`,
    `(simulated by Holdfast)                 Rack PDU APP                     ${firmware}`,
    '-'.repeat(79),
    `Name      : ${name}`,
    `User      : ${user}`,
    '',
  ];
}
