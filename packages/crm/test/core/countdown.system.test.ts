/** Runs a command that warns on a real terminal, as the scripts for each release do. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { shellLine } from '@holdfast/base';
import t, { type Test } from 'tap';
import { CRM_MAIN } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';

type Script = {
  /** The keys that are pressed at the prompt. */
  readonly keys?: string;
  readonly hasNoInput?: boolean;
  readonly prefix?: string;
  readonly options?: string;
};

const PROMPT = 'Continue? (y/n) ';

async function standby(t: Test, { keys = '', hasNoInput, prefix = '', options = '' }: Script) {
  const daemon = await fakeDaemon(t);
  daemon.cost = { losesQuorum: false, lost: ['web'], causes: [] };
  const crm = shellLine(process.execPath, CRM_MAIN);
  const command = `${prefix} ${crm} ${options} node standby haone; exit $?`;
  const child = spawn('script', ['-qec', command, '/dev/null'], {
    env: { ...process.env, HOLDFAST_SOCKET: daemon.path, SHELL: '/bin/sh' },
    timeout: 45_000,
    killSignal: 'SIGKILL',
  });
  if (hasNoInput === true) child.stdin.end();
  let screen = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    screen += text;
    if (keys !== '' && screen.endsWith(PROMPT)) child.stdin.write(keys);
  });
  const [code] = (await once(child, 'close')) as [number | null];
  const isSet = daemon.asked.some(({ method }) => method === 'node.attribute');
  return { code, isSet, screen };
}

const CONTINUED = { code: 0, isSet: true, screen: 'will stop web' };
const CASES: readonly (readonly [string, Script, object])[] = [
  ['no answer', {}, CONTINUED],
  ['the end of the input', { hasNoInput: true }, CONTINUED],
  ['a background process', { hasNoInput: true, prefix: 'timeout 40' }, CONTINUED],
  ['--force', { options: '--force' }, { ...CONTINUED, screen: /^(?![^]*Continue)/ }],
  ['the answer y', { keys: 'y\n' }, { ...CONTINUED, screen: /\(y\/n\) y/ }],
  ['the answer n', { keys: 'n\n' }, { code: 107, isSet: false }],
  ['an empty answer', { keys: '\n' }, { code: 107, isSet: false }],
  ['Ctrl-C', { keys: '\u0003' }, { code: 130, isSet: false }],
];

t.jobs = 4;
for (const [name, script, expected] of CASES)
  void t.test(name, async (t) => {
    t.match(await standby(t, script), expected);
  });
