/**
 * Simulates the command line of newer APC consoles: olStatus, olOn, olOff and olReboot. Every response starts with a
 * status code.
 */
import type { ReportedOutlet } from '../bank.ts';
import {
  consoleBanner,
  type ConsoleMachine,
  type ConsoleView,
  type ConsoleReply,
  consoleReply,
  type PduConsoleInput,
} from './screen.ts';
import type { OutletCommand } from '../command.ts';

const FIRMWARE = 'v5.1.9';
const PROMPT = 'apc>';
const LIST_MAX = 64;

const ORDERS: Readonly<Record<string, OutletCommand>> = {
  olon: 'on',
  oloff: 'off',
  olreboot: 'reboot',
};
const LEAVE: readonly string[] = ['exit', 'quit', 'bye', 'logout'];
const WORDS: Readonly<Record<ReportedOutlet['power'], string>> = { on: 'On', off: 'Off' };

/** Returns a command-line console, which keeps no state between lines. */
export function pduCommandConsole(): ConsoleMachine {
  return { type };
}

function type(typed: PduConsoleInput, view: ConsoleView): ConsoleReply {
  switch (typed.kind) {
    case 'login':
      return consoleReply(
        [...consoleBanner(view, FIRMWARE), 'Type ? for command listing', ''],
        PROMPT,
      );
    case 'escape':
    case 'interrupt':
      return consoleReply([''], PROMPT);
    case 'line':
      return onLine(typed.line, view);
  }
}

function onLine(line: string, view: ConsoleView): ConsoleReply {
  const [word = '', ...rest] = line.trim().split(/\s+/);
  const verb = word.toLowerCase();
  if (verb === '') return consoleReply([], PROMPT);
  if (LEAVE.includes(verb)) return { text: 'Bye.\r\n', leaves: true };
  if (verb === '?' || verb === 'help') {
    return consoleReply(['E000: Success', 'olOff olOn olReboot olStatus exit', ''], PROMPT);
  }
  if (verb === 'olstatus') return status(rest, view);
  const command = ORDERS[verb];
  if (command === undefined) return consoleReply(['E101: Command Not Found', ''], PROMPT);
  return order(command, rest, view);
}

function status(args: readonly string[], view: ConsoleView): ConsoleReply {
  const outlets = chosen(args, view.outlets);
  if (outlets === undefined) return consoleReply(['E102: Parameter Error', ''], PROMPT);
  const lines = outlets.map(({ number, name, power, isPending }) => {
    const pending = isPending ? '*' : '';
    return `${String(number).padStart(2)}: ${name}: ${WORDS[power]}${pending}`;
  });
  return consoleReply(['E000: Success', ...lines, ''], PROMPT);
}

function order(command: OutletCommand, args: readonly string[], view: ConsoleView): ConsoleReply {
  const outlets = chosen(args, view.outlets);
  if (outlets === undefined) return consoleReply(['E102: Parameter Error', ''], PROMPT);
  const isDone = outlets.map(({ number }) => view.order(number, command));
  return consoleReply(
    [isDone.every(Boolean) ? 'E000: Success' : 'E100: Command Failed', ''],
    PROMPT,
  );
}

/** Parses `all` or a comma-separated list of outlet numbers and names. Returns undefined if any outlet is unknown. */
function chosen(
  args: readonly string[],
  outlets: readonly ReportedOutlet[],
): ReportedOutlet[] | undefined {
  const [list, ...more] = args;
  if (list === undefined || more.length > 0) return undefined;
  if (list.toLowerCase() === 'all') return [...outlets];
  const found: ReportedOutlet[] = [];
  for (const each of list.split(',').slice(0, LIST_MAX)) {
    const outlet = outlets.find(({ number, name }) => String(number) === each || name === each);
    if (outlet === undefined) return undefined;
    found.push(outlet);
  }
  return found;
}
