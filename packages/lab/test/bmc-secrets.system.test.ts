/** Tests that fence-ipmi does not expose its passwords and keys to other users. */
import { spawn } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { SBIN } from './bench.ts';
import { bmcBench, PORT } from './bmc-bench.ts';
import { actOn, AGENT } from './ipmi-agent.ts';

const SECRETS = ['Passw0rd-of-a-user', 'Gr0up-key-of-a-bmc', 'Guessed-Passw0rd'];

void t.test('no secret appears in ps, in messages or in the log', async (t) => {
  const [password = '', kg = '', guess = ''] = SECRETS;
  const users = [{ name: 'admin', password, privilege: 'administrator' }];
  const made = await bmcBench({ users, kg });
  t.teardown(made.close);
  const act = actOn(made);
  const outs: string[] = [];
  const script = join(made.folder, 'fails.sh');
  writeFileSync(script, `#!/bin/sh\necho ${guess}\necho ${guess} >&2\nexit 3\n`);
  chmodSync(script, 0o700);
  const hexadecimal = Buffer.from(kg).toString('hex');
  const rows: readonly Record<string, string>[] = [
    { password, kg },
    { password: guess, kg },
    { password, kg: guess },
    { password, hexadecimal_kg: `${hexadecimal}f` },
    { password, kg, cipher: '8' },
    { password, kg, privlvl: 'god' },
    { password: `${password}${guess}`, kg },
    { password, kg: `${kg}${guess}` },
    { password, kg, ipport: '6231', login_timeout: '300ms' },
    { kg, password_script: script },
  ];
  for (const given of rows) {
    for (const action of ['off', 'monitor']) outs.push((await act({ action, ...given })).out);
  }
  outs.push(readFileSync(join(made.folder, 'events.jsonl'), 'utf8'));
  outs.push(JSON.stringify(made.lab.status()));
  for (const secret of [...SECRETS, hexadecimal]) {
    t.notOk(outs.join('\n').includes(secret), 'the secret is not in any output or log');
  }
  made.bank.plant({ silent: true });
  const child = spawn(join(SBIN, AGENT), [], { stdio: ['pipe', 'pipe', 'pipe'] });
  child.stdin.end(
    `action=off\nip=${made.address}\nipport=${PORT}\npassword=${password}\nkg=${kg}\n`,
  );
  const said = Promise.all([text(child.stdout), text(child.stderr)]);
  await eventuallyValue(
    'the launcher has started the agent',
    () => commandLine(String(child.pid)),
    (line) => line.startsWith('node\0'),
  );
  await new Promise((resolve) => setTimeout(resolve, 300));
  const seen = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  t.ok(seen.includes(String(child.pid)), 'the agent is running');
  for (const secret of [password, kg]) {
    const shown = seen.filter((pid) => commandLine(pid).includes(secret));
    t.same(shown, [], 'no command line contains the secret');
    t.notOk(
      environment(String(child.pid)).includes(secret),
      'the environment does not contain the secret',
    );
  }
  t.notMatch((await said).join(''), new RegExp(SECRETS.join('|')));
});

function commandLine(pid: string): string {
  return read(`/proc/${pid}/cmdline`);
}

function environment(pid: string): string {
  return read(`/proc/${pid}/environ`);
}

/** Returns the content of a /proc file, or an empty string if the process has exited. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
