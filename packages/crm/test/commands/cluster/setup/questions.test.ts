import { joiningNodeQuestions, type SetupAnswers, type SetupQuestion } from '@holdfast/bootstrap';
import { askSetupQuestions } from '#src/core/questions/questions.js';
import { givenSetupAnswers } from '#src/commands/cluster/setup/options.js';
import { openShell, type CrmShell } from '#src/core/shell.js';
import t from 'tap';

const QUESTIONS: readonly SetupQuestion[] = [
  { option: 'node', text: 'Its name', proposal: 'haone', isSettled: true },
  { option: 'address', text: 'Address', proposal: '192.0.2.1' },
  {
    option: 'fence',
    text: 'What can switch it off?',
    choices: [
      { word: 'pdu', help: 'a power strip' },
      { word: 'manual', help: 'a person' },
    ],
  },
];

const NOTHING_GIVEN = {
  node: undefined,
  address: [],
  fence: undefined,
  fenceAddress: undefined,
  fencePlug: undefined,
  fenceUser: undefined,
  fenceCertificate: undefined,
  fenceDisk: [],
  passwordFile: undefined,
};

function questionsFor({ fence }: SetupAnswers): readonly SetupQuestion[] {
  const password = { option: 'password-file', text: 'Its password', isSecret: true };
  return fence === 'pdu' ? [...QUESTIONS, password] : QUESTIONS;
}

/** Simulates a user who types these lines. Undefined stands for Ctrl-D. */
function personAt(lines: readonly (string | undefined)[]): {
  shell: CrmShell;
  screen: () => string;
} {
  const left = [...lines];
  let screen = '';
  const say = (text: string): void => {
    screen += text;
  };
  const io = {
    out: say,
    err: say,
    ask: (prompt: string, { isSecret }: { isSecret: boolean }) => {
      const typed = left.shift();
      say(`${prompt}${isSecret ? '' : (typed ?? '')}\n`);
      return Promise.resolve(typed);
    },
  };
  const options = { socket: '', root: '/', user: 'root', isForced: false, isJson: false };
  return { shell: openShell(io as unknown as CrmShell['io'], options), screen: () => screen };
}

void t.test(
  'a question is repeated until the answer is valid, and Enter accepts the default',
  async (t) => {
    const { shell, screen } = personAt(['', 'apc', '1', 'tea']);
    const answers = await askSetupQuestions(shell, questionsFor, {});
    t.same(answers, {
      ok: true,
      value: { node: 'haone', address: '192.0.2.1', fence: 'pdu', 'password-file': 'tea' },
    });
    t.match(screen(), /Address \[192\.0\.2\.1\]: \n/);
    t.match(screen(), / {2}2 {2}manual {2}a person\n/);
    t.match(screen(), /apc: choose one of pdu, manual\n/);
    t.notMatch(screen(), /tea|Its name/);
  },
);

void t.test(
  'a question answered by an option is skipped, and Ctrl-D cancels the setup',
  async (t) => {
    const { shell, screen } = personAt([undefined]);
    const answers = await askSetupQuestions(shell, questionsFor, { address: '192.0.2.1' });
    t.same(answers, { ok: false, fault: ['nothing was done'] });
    t.notMatch(screen(), /Address/);
  },
);

void t.test('a password is read from a file with Windows line endings', async (t) => {
  const { shell } = personAt([]);
  const io = { ...shell.io, readFile: () => Promise.resolve('tea\r\n') };
  const answers = await givenSetupAnswers(
    { ...shell, io },
    { ...NOTHING_GIVEN, passwordFile: 'p' },
  );
  t.same(answers, { ok: true, value: { 'password-file': 'tea' } });
});

void t.test('the options of an inherited fencing method are checked', async (t) => {
  const cluster = { addresses: [], known: { fence: 'proxmox' } };
  const asked = await askSetupQuestions(
    personAt([]).shell,
    (answers) => joiningNodeQuestions([], 'hatwo', cluster, answers),
    { 'fence-plug': 'hatwo' },
  );
  t.match(asked, { fault: [/^--fence-plug hatwo: .*numeric ID/] });
});

void t.test('the options are checked against a method from the menu', async (t) => {
  const asked = await askSetupQuestions(
    personAt(['libvirt']).shell,
    (answers) => joiningNodeQuestions([], 'hatwo', { addresses: [], known: {} }, answers).slice(1),
    { 'fence-plug': 'web 1' },
  );
  t.match(asked, { fault: [/^--fence-plug web 1: .*UUID/] });
});
