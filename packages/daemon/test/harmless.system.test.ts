/** Tests that values which no heuristic recognizes as secrets reach neither a read-only user nor a report. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';

const skip = missing({ root: true, packages: ['pacemaker-cli-utils'] });
const SECRET = /.{0,120}(Zeh|plainword).{0,40}/g;

const configuration = (quoting: string): string => `
property stonith-enabled=false
primitive shop ocf:holdfast:dummy op monitor interval=1s timeout=9s meta service-check="${quoting} -pZehCheck1" service-check-timeout=1s
primitive web ocf:holdfast:dummy op monitor interval=9s meta service-check="http://127.0.0.1:1/ping/ZehPath22"
primitive job ocf:holdfast:service params command="${quoting} -a plainword shop:ZehDsn333@tcp/shop" env="DB=ZehEnv4444 PGPASSWORD=ZehKnown" op monitor interval=9s
primitive idle ocf:holdfast:service params command="/bin/true -pZehFormer5" directory=/srv meta target-role=Stopped
alert chat /bin/true attributes room=ZehRoom666 to ZehUser7777
`;

void t.test('a read-only user and a report see only what is harmless', { skip }, async (t) => {
  const cluster = clusterFor(t, { names: ['haone'] });
  const node = cluster.node('haone');
  cluster.writeConf();
  node.start();
  await waitForMembers(node, cluster.names, { ignore: 'idle' });
  const env = { ...process.env, HOLDFAST_ROOT: node.root, HOME: node.root };
  const gid = Number(/^haclient:[^:]*:(\d+)/m.exec(readFileSync('/etc/group', 'utf8'))?.[1]);
  const run = async (words: readonly string[], who = {}): Promise<string> => {
    const { out, err } = await runProgram(words, { env, ...who });
    return out + err;
  };
  const crm = [process.execPath, programPath('crm')];
  const quoting = join(node.root, 'quoting');
  writeFileSync(quoting, '#!/bin/sh\necho "rejected: $* ${1#-p} $DB" >&2; exit 1\n', {
    mode: 0o755,
  });
  const file = join(node.root, 'input.crm');
  writeFileSync(file, configuration(quoting));
  t.notMatch(await run([...crm, '-F', 'configure', 'load', 'update', file]), /ERROR/);
  for (const value of ['/bin/true -pZehFormer6', '/bin/true'])
    await run([...crm, '-F', 'resource', 'param', 'idle', 'set', 'command', value]);
  await eventually('the failures are reported', async () => {
    const status = await run([...crm, 'status', 'full']);
    return /shop.*rejected/.test(status) && /job.*rejected/.test(status);
  });

  const reader = { uid: 65534, gid };
  const read = async (line: string): Promise<string> => {
    const [name = '', ...words] = line.split(' ');
    const program = name === 'crm' ? crm : [join(CHECKOUT, 'libexec', name)];
    const text = await run([...program, ...words], reader);
    t.same(text.match(SECRET), null, line);
    return text;
  };
  const shown = await read('crm configure show');
  for (const part of [`${quoting} ******`, 'http://127.0.0.1:1/******', 'DB=******', '/srv', '9s'])
    t.ok(shown.includes(part), part);
  t.match(await read('crm status --json'), /rejected/);
  t.match(await read('crm resource log job'), /rejected/);
  t.match(await read('crm configure history'), /idle set command/);
  t.match(await read('cibadmin -Q'), /exit-reason="[^"]*rejected/);
  for (const line of ['crm explain shop', 'crm history list', 'crm verify', 'crm_mon -1 -A -f'])
    await read(line);
  const log = readFileSync(join(node.root, 'var/log/holdfast/holdfast.log'), 'utf8');
  t.same(log.match(SECRET), null, 'the log file');

  const report = join(node.root, 'report');
  await run([...crm, 'report', '--single-node', '--directory', report]);
  const files = readdirSync(report, { recursive: true, withFileTypes: true }).filter((each) =>
    each.isFile(),
  );
  t.ok(files.some(({ name }) => name === 'cib.last.xml'));
  for (const { parentPath, name } of files)
    t.same(readFileSync(join(parentPath, name), 'utf8').match(SECRET), null, name);

  const masked = ['-r', 'job', '-p', 'command', '-v', `${quoting} ****** --more`];
  t.match(await run([join(CHECKOUT, 'libexec/crm_resource'), ...masked]), /placeholder/);
  t.match(await run([...crm, 'configure', 'show', 'job']), /plainword/, 'root sees the arguments');
});
