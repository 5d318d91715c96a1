/**
 * Drives the two kinds of APC PDU console: a command line, and a menu interface whose entries are located by their
 * labels.
 */
import { fail, ok, type Result } from '@holdfast/base';
import type { DeviceAnswer, PowerState } from '@holdfast/agent';
import type { ConsoleConnection } from './connection.ts';

/**
 * An outlet as listed by the console. `switching` means that a command is pending, so the outlet counts as neither on
 * nor off.
 */
export type OutletRow = {
  readonly outlet: number;
  readonly name: string;
  readonly power: PowerState | 'switching';
};

/** The operations available after login. */
export type ConsoleSession = {
  readonly rows: () => Promise<DeviceAnswer<readonly OutletRow[]>>;
  readonly order: (outlet: number, wanted: PowerState) => Promise<DeviceAnswer<void>>;
  /** Logs out, which frees the console's only session. */
  readonly leave: () => Promise<void>;
};

const ENTER = '\r';
const ESCAPE = '\x1b';
/** Enough Escape key presses to leave the most deeply nested menu. */
const ESCAPES_MAX = 8;

/** Detects the kind of console from its first screen and returns a session for it. */
export async function detectConsole(
  talk: ConsoleConnection,
  timeoutMs: number,
): Promise<Result<ConsoleSession, string>> {
  const first = await talk.until(/(?:^|\n)\s*(?:apc)?> ?$/i, timeoutMs);
  if (!first.ok) return first;
  const hasMenus = /^\s*\d+- .*Device Manager/im.test(first.value);
  return ok(hasMenus ? menus(talk, timeoutMs, first.value) : commandLine(talk, timeoutMs));
}

function commandLine(talk: ConsoleConnection, timeoutMs: number): ConsoleSession {
  const ask = async (line: string): Promise<DeviceAnswer<string>> => {
    talk.send(line + ENTER);
    // Match the echo of the command first, because any output before it belongs to an earlier command.
    const echo = line.replace(/[^\w ]/g, '\\$&');
    const said = await talk.until(new RegExp(`${echo}[^]*\\n\\s*(?:apc)?> ?$`, 'i'), timeoutMs);
    if (!said.ok) return said;
    const code = /\b(E\d{3}): *([^\r\n]*)/.exec(said.value);
    if (code === null || /^E00/.test(code[1] ?? '')) return said;
    return fail(`the console rejected ${line}: ${code[0].trim()}`);
  };
  return {
    rows: async () => {
      const said = await ask('olStatus all');
      return said.ok ? ok(rowsIn(said.value, /^\s*(\d+): (.*): *(On|Off)(\*?)\s*$/gim)) : said;
    },
    order: async (outlet, wanted) => {
      const said = await ask(`${wanted === 'on' ? 'olOn' : 'olOff'} ${outlet}`);
      return said.ok ? ok(undefined) : said;
    },
    leave: async () => {
      talk.send(`exit${ENTER}`);
      await talk.until(/Bye/i, timeoutMs);
    },
  };
}

function menus(talk: ConsoleConnection, timeoutMs: number, firstScreen: string): ConsoleSession {
  let screen = firstScreen;
  const press = async (keys: string): Promise<DeviceAnswer<void>> => {
    // Menu numbers are specific to a screen, so discard old output that could be mistaken for the current screen.
    talk.clear();
    talk.send(keys);
    const said = await talk.until(/\n> ?$|cancel ?: ?$|to continue\.{3} ?$/i, timeoutMs);
    if (!said.ok) return said;
    screen = said.value;
    return ok(undefined);
  };
  const choose = async (label: RegExp): Promise<DeviceAnswer<void>> => {
    const entry = entries(screen).find(({ words }) => label.test(words));
    if (entry === undefined) return fail(`the menu has no entry that matches /${label.source}/`);
    return press(entry.number + ENTER);
  };
  const toTop = async (): Promise<DeviceAnswer<void>> => {
    for (let pressed = 0; !isTop(screen); pressed += 1) {
      if (pressed === ESCAPES_MAX) return fail('could not return to the main menu');
      const back = await press(ESCAPE);
      if (!back.ok) return back;
    }
    return ok(undefined);
  };
  const toOutlets = (): Promise<DeviceAnswer<void>> =>
    walkToOutlets({ toTop, choose, seen: () => screen });
  return {
    rows: async () => {
      const there = await toOutlets();
      return there.ok ? ok(rowsIn(screen, OUTLET_ROW)) : there;
    },
    order: async (outlet, wanted) => {
      const there = await toOutlets();
      if (!there.ok) return there;
      const word = wanted === 'on' ? /^Immediate On/i : /^Immediate Off/i;
      return walk([
        () => press(`${outlet}${ENTER}`),
        () => (hasEntry(screen, word) ? ok(undefined) : choose(/^Control Outlet/i)),
        () => choose(word),
        () =>
          /YES/.test(screen) ? press(`YES${ENTER}`) : fail('the console did not prompt for YES'),
        () =>
          /success/i.test(screen)
            ? press(ENTER)
            : fail(`the console reported ${lastWords(screen)}`),
      ]);
    },
    leave: async () => {
      const top = await toTop();
      if (!top.ok) return;
      const logout = entries(screen).find(({ words }) => /^Log ?out/i.test(words));
      talk.send((logout?.number ?? '4') + ENTER);
      await talk.until(/Logging out|Bye/i, timeoutMs);
    },
  };
}

/** The state is in capitals or in a column of its own, unlike the last word of a menu entry such as "Immediate Off". */
const OUTLET_ROW = /^\s*(\d+)- +(.*\S) +(ON|OFF|(?<= {2})[Oo](?:n|ff))(\*?)\s*$/gm;

/** Access to the current screen and to menu navigation. */
type Walker = {
  readonly toTop: () => Promise<DeviceAnswer<void>>;
  readonly choose: (label: RegExp) => Promise<DeviceAnswer<void>>;
  readonly seen: () => string;
};

/** Navigates to the outlet list. Newer firmware has an additional menu level. */
async function walkToOutlets({ toTop, choose, seen }: Walker): Promise<DeviceAnswer<void>> {
  const there = await walk([
    toTop,
    () => choose(/^Device Manager/i),
    () =>
      rowsIn(seen(), OUTLET_ROW).length > 0
        ? ok(undefined)
        : choose(/^Outlet (?:Management|Control)/i),
    () => (rowsIn(seen(), OUTLET_ROW).length > 0 ? ok(undefined) : choose(/^Outlet Control/i)),
  ]);
  if (!there.ok || rowsIn(seen(), OUTLET_ROW).length > 0) return there;
  return fail('no outlet list found in the console menus');
}

type Step = () => DeviceAnswer<void> | Promise<DeviceAnswer<void>>;

async function walk(steps: readonly Step[]): Promise<DeviceAnswer<void>> {
  for (const step of steps) {
    const done = await step();
    if (!done.ok) return done;
  }
  return ok(undefined);
}

function entries(screen: string): { readonly number: string; readonly words: string }[] {
  return [...screen.matchAll(/^\s*(\d+)- +(.*\S)\s*$/gm)].map(([, number = '', words = '']) => ({
    number,
    words,
  }));
}

function hasEntry(screen: string, label: RegExp): boolean {
  return entries(screen).some(({ words }) => label.test(words));
}

function isTop(screen: string): boolean {
  return hasEntry(screen, /^Device Manager/i);
}

function rowsIn(text: string, pattern: RegExp): OutletRow[] {
  return [...text.matchAll(pattern)].map(([, outlet, name = '', power = '', mark = '']) => ({
    outlet: Number(outlet),
    name: name.trim(),
    power: mark === '*' ? 'switching' : power.toLowerCase() === 'on' ? 'on' : 'off',
  }));
}

function lastWords(screen: string): string {
  const lines = screen.split('\n').map((line) => line.trim());
  return lines.filter((line) => line !== '').at(-2) ?? 'nothing';
}
