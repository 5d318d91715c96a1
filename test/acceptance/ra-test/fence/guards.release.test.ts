/** Checks that `crm ra test` switches a "real" device, here one in a separate lab, only when it is told to. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { bench } from '@holdfast/lab/test/bench.js';
import t from 'tap';
import { CRM, LINE_DEVICE, raTest, reportOf, SCRIPT } from './tester.ts';

const { lab, address, folder, close } = await bench(
  [{ name: 'one' }],
  [{ name: 'pdu', kind: 'module', module: LINE_DEVICE, port: 2323, feeds: ['one'] }],
);
t.teardown(close);
const bank = lab.bank('pdu');
const TARGET = [`ipaddr=${address}`, 'ipport=2323', 'login=admin', 'passwd=secret', 'port=1'];
const REAL = ['ra', 'test', SCRIPT, '--real-device', ...TARGET];
const commands = (): string =>
  lab
    .events()
    .flatMap((each) => (each.kind === 'set' ? [each.command] : []))
    .join();
const onTerminal = (input: string): Promise<unknown> =>
  runProgram([
    'sh',
    '-c',
    `(sleep 3; echo ${input}) | script -qec "$0" /dev/null`,
    shellLine(...CRM, ...REAL),
  ]);

function variant(from: string, to: string): string {
  const path = join(folder, 'fence_variant');
  writeFileSync(path, readFileSync(SCRIPT, 'utf8').replace(from, to), { mode: 0o755 });
  return path;
}

void t.test('nothing reaches the device by accident', async (t) => {
  const ran = join(folder, 'ran');
  t.match(await raTest(variant('while', `touch ${ran}; while`)), { code: 1, err: /--device/ });
  t.notOk(existsSync(ran), 'an unknown agent is not run');
  const device = ['--device', LINE_DEVICE];
  t.match(await raTest(SCRIPT, ...device, ...TARGET), { code: 1, err: /ipaddr is not allowed/ });
  t.match(await raTest(variant('ipaddr ipport', 'region'), ...device), {
    code: 1,
    err: /cannot be directed/,
  });
  const hardwired = variant('send() (', `${TARGET.join(' ')}\nsend() (`);
  t.has(await reportOf(hardwired, ...device), { isolated: true, failed: 'off' });
  t.match(await runProgram([...CRM, ...REAL]), { code: 1, err: /nothing was switched/ });
  t.match(await onTerminal('n'), { code: 1, out: /Continue\?[^]*nothing was switched/ });
  t.equal(bank.requests, 0);
});

void t.test('a confirmed test switches the device off and on', async (t) => {
  t.match(await onTerminal('y'), { code: 0, out: /Real device/ });
  t.equal(commands(), 'off,on');
});

for (const signal of ['SIGINT', 'SIGKILL'] as const)
  void t.test(`the power is restored after ${signal}`, async (t) => {
    bank.plant({ switchMs: 1000 });
    const before = commands();
    const child = spawn(process.execPath, [...CRM.slice(1), '--force', ...REAL], {
      stdio: 'ignore',
    });
    await eventually('off is sent', () => commands() !== before);
    child.kill(signal);
    await once(child, 'exit');
    await eventually(
      'on is complete',
      () => commands().endsWith('on') && bank.outlets[0]?.isPending === false,
    );
    t.equal(lab.machine('one').power, 'on');
  });

void t.test('a machine that is off stays off', async (t) => {
  await bank.switch(1, 'off');
  const before = commands();
  t.match(await runProgram([...CRM, '--force', ...REAL]), { code: 1, out: /nothing was switched/ });
  t.equal(commands(), before);
});
