/** Tests the launcher that starts agents: users, concurrent agents, and what happens when the launcher is killed. */
import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { callId } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { groupOf, type Harness, harness, pidsIn } from './support.ts';

/** Returns the PID of the launcher, by running an agent that prints its parent's PID. */
async function launcherOf(h: Harness): Promise<number> {
  const { output } = await h.run(h.op('ocf:test:parent', 'monitor'));
  return Number(output);
}

const PARENT = 'echo $PPID';
const skip = missing({ packages: ['python3'] });

void t.test('many agents run at once, each with its own output', async (t) => {
  const h = harness({
    ocf: { 'test/echo': 'echo "$OCF_RESKEY_word"; echo "error $OCF_RESKEY_word" >/dev/stderr' },
  });
  const words = Array.from({ length: 40 }, (_, index) => `word=${index}\n\u00e4`);
  const outputs = await Promise.all(
    words.map(async (word) => {
      const { output } = await h.run(h.op('ocf:test:echo', 'monitor', { parameters: { word } }));
      return output;
    }),
  );
  t.same(
    outputs,
    words.map((word) => `error ${word}\n`),
  );
  await h.close();
});

void t.test(
  'an agent whose launcher is killed is run again, and its service survives',
  { skip },
  async (t) => {
    const h = harness({
      ocf: {
        'test/parent': PARENT,
        'test/slow': `echo $$ >> "$OCF_RESKEY_file"; [ "$(wc -l < "$OCF_RESKEY_file")" = 2 ] || sleep 30`,
      },
    });
    const launcher = await launcherOf(h);
    t.not(launcher, process.pid, 'the agent is not started by this process');
    const file = join(h.root, 'runs');
    const end = h.run(h.op('ocf:test:slow', 'monitor', { parameters: { file } }));
    await eventually(`the agent creates ${file}`, () => existsSync(file));
    process.kill(launcher, 'SIGKILL');
    t.match(await end, { rc: 0, status: 'done' });
    t.equal(readFileSync(file, 'utf8').trim().split('\n').length, 2);
    t.not(await launcherOf(h), launcher, 'the next agent has a new launcher');
    await h.close();
  },
);

void t.test('killing only the agent leaves its child processes running', async (t) => {
  const h = harness({
    ocf: {
      'test/slow': `sleep 30 </dev/null >/dev/null 2>&1 &
echo $! > "$OCF_RESKEY_file.new"; mv "$OCF_RESKEY_file.new" "$OCF_RESKEY_file"; wait`,
    },
  });
  const file = join(h.root, 'pid');
  const end = h.run(h.op('ocf:test:slow', 'monitor', { parameters: { file } }));
  await eventually(`the agent creates ${file}`, () => existsSync(file));
  h.runners.kill(callId(1), true);
  t.match(await end, { rc: 1, reason: /killed/ });
  const [pid = 0] = pidsIn(file);
  t.type(groupOf(pid), 'number');
  process.kill(pid, 'SIGKILL');
  await h.close();
});

void t.test('the launcher exits with its daemon', { skip }, async (t) => {
  const h = harness({ ocf: { 'test/parent': PARENT } });
  const launcher = await launcherOf(h);
  await h.close();
  const cmdline = `/proc/${launcher}/cmdline`;
  await eventuallyValue(
    'the launcher exits',
    () => readFile(cmdline, 'utf8').catch(() => ''),
    (text) => text === '',
  );
  t.pass('the launcher has exited');
});
