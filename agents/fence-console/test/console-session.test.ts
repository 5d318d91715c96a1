/**
 * Tests the command-line and menu sessions against scripted consoles, covering firmware behavior that the lab does
 * not simulate.
 */
import { fail, ok } from '@holdfast/base';
import t from 'tap';
import type { ConsoleConnection } from '#src/connection.js';
import { type ConsoleSession, detectConsole } from '#src/console-session.js';

/** Creates a mock console that prints `first` and then responds to each input with `answer(input)`. */
function talking(
  first: string,
  answer: (typed: string) => string,
): { talk: ConsoleConnection; typed: string[] } {
  let said = first;
  const typed: string[] = [];
  const talk: ConsoleConnection = {
    send: (text) => {
      typed.push(text);
      said += answer(text);
    },
    until: (pattern) => {
      const found = pattern.exec(said);
      if (found === null) return Promise.resolve(fail(`it did not say ${pattern.source}`));
      const end = found.index + found[0].length;
      const words = said.slice(0, end);
      said = said.slice(end);
      return Promise.resolve(ok(words));
    },
    clear: () => {
      said = '';
    },
    end: () => undefined,
  };
  return { talk, typed };
}

async function entered(talk: ConsoleConnection): Promise<ConsoleSession> {
  const dialogue = await detectConsole(talk, 100);
  if (!dialogue.ok) throw new Error(dialogue.fault);
  return dialogue.value;
}

const CLI = '\r\nWelcome\r\n\r\napc>';

void t.test(
  'the command-line session parses only the response to the current command',
  async (t) => {
    const rows: readonly [string, string, object][] = [
      [
        'on and off',
        ' 1: haone: On\r\n 2: a: b: Off\r\n',
        { ok: true, value: [{ power: 'on' }, { name: 'a: b', power: 'off' }] },
      ],
      ['still switching', ' 1: haone: Off*\r\n', { ok: true, value: [{ power: 'switching' }] }],
      ['another word', ' 1: haone: Unknown\r\n', { ok: true, value: [] }],
    ];
    for (const [why, table, expected] of rows) {
      const { talk } = talking(CLI, (typed) => `${typed}\nE000: Success\r\n${table}\r\napc>`);
      t.match(await (await entered(talk)).rows(), expected, why);
    }
    const { talk } = talking(CLI, (typed) => `${typed}\nE102: Parameter Error\r\n\r\napc>`);
    const refused = await (await entered(talk)).order(9, 'off');
    t.match(refused, { ok: false, fault: 'the console rejected olOff 9: E102: Parameter Error' });

    const stale = talking(CLI, (typed) =>
      typed === 'olOff 1\r'
        ? 'olOff 1\r\nE000: Success\r\n\r\napc> 1: haone: Off\r\n\r\napc>'
        : `${typed}\nE000: Success\r\n 1: haone: On\r\n\r\napc>`,
    );
    const dialogue = await entered(stale.talk);
    t.match(await dialogue.order(1, 'off'), { ok: true });
    t.match(await dialogue.rows(), { value: [{ power: 'on' }] }, 'stale output is ignored');
  },
);

const TOP = '\r\n 1- Device Manager\r\n 2- Network\r\n 7- Logout\r\n\r\n> ';
const LIST = '\r\n 1- haone    ON\r\n 2- hatwo*   OFF\r\n\r\n> ';

void t.test('menu entries are selected by label, regardless of their numbers', async (t) => {
  const screens: Readonly<Record<string, string>> = {
    '1\r': '\r\n 1- Phases\r\n 3- Outlet Control\r\n\r\n> ',
    '3\r': LIST,
  };
  const { talk, typed } = talking(TOP, (keys) => screens[keys] ?? TOP);
  const dialogue = await entered(talk);
  const rows = await dialogue.rows();
  t.match(rows, {
    ok: true,
    value: [
      { name: 'haone', power: 'on' },
      { outlet: 2, power: 'off' },
    ],
  });
  t.strictSame(typed, ['1\r', '3\r']);
  await dialogue.leave();
  t.equal(typed.at(-1), '7\r', 'the session is closed through the Logout entry');
});

void t.test('a missing menu entry or a failed command is an error', async (t) => {
  const lost = talking(TOP, () => '\r\n 1- Something else\r\n\r\n> ');
  t.match(await (await entered(lost.talk)).rows(), { ok: false, fault: /no entry/ });
  const endless = talking('\r\n 1- Device Manager\r\n> ', () => '\r\nno way back\r\n> ');
  const dialogue = await entered(endless.talk);
  await dialogue.rows();
  t.match(await dialogue.rows(), { ok: false, fault: /could not return to the main menu/ });
  t.ok(endless.typed.length < 20, 'the number of keystrokes is limited');

  const order: Readonly<Record<string, string>> = {
    '1\r': LIST,
    '2\r': '\r\n 5- Immediate On\r\n 6- Immediate Off\r\n\r\n> ',
    '6\r': "\r\nEnter 'YES' to continue or <ENTER> to cancel : ",
    'YES\r': '\r\nCommand failed.\r\n\r\nPress <ENTER> to continue...',
  };
  const failing = talking(TOP, (keys) => order[keys] ?? TOP);
  const told = await (await entered(failing.talk)).order(2, 'off');
  t.match(told, { ok: false, fault: /Command failed/ });
  t.strictSame(failing.typed, ['1\r', '2\r', '6\r', 'YES\r']);
});

void t.test('a console that is neither a command line nor a menu is rejected', async (t) => {
  const { talk } = talking('login incorrect\r\n$ ', () => '');
  t.match(await detectConsole(talk, 100), { ok: false });
});

void t.test('a menu entry that ends in "Off" is not an outlet that is off', async (t) => {
  const { talk } = talking('\r\n 1- Device Manager\r\n> ', () => '\r\n 2- Immediate Off\r\n> ');
  t.match(await (await entered(talk)).rows(), { ok: false });
});
