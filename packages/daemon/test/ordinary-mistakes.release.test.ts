/** Tests that `crm status` and `crm explain` are enough to find the cause of each common mistake. */
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';
import { ocfScript, startDaemonPair } from './support/pair.ts';

type Mistake = readonly [id: string, definition: string, cause: RegExp];

function service(command: string, more = ''): string {
  return `ocf:holdfast:service params command="${command}" ${more} op monitor interval=2s`;
}

void t.test('failed starts', async (t) => {
  const { cluster, crm, configure, waitFor, install } = await startDaemonPair(t);
  const file = (name: string, text: string, mode = 0o755): string => {
    writeFileSync(join(cluster.directory, name), text);
    chmodSync(join(cluster.directory, name), mode);
    return join(cluster.directory, name);
  };
  const server = createServer().listen(0, '127.0.0.1');
  t.teardown(() => server.close());
  await eventually('the port is taken', () => server.listening);
  const { port } = server.address() as AddressInfo;
  const listener = file(
    'listen.cjs',
    `require('net').createServer().listen(${port}, '127.0.0.1');`,
  );
  install(
    'etc/init.d/legacy',
    'case $1 in start) echo "bad directive on line 4"; echo deprecated >&2; exit 1;; status) exit 3;; esac',
  );
  install(
    'usr/lib/ocf/resource.d/t/slow',
    ocfScript({ start: 'echo "waiting for the NFS server"; sleep 60' }),
  );
  install(
    'usr/lib/ocf/resource.d/t/crash',
    ocfScript({ start: 'echo "loading tables" >&2; kill -SEGV $$' }),
  );
  install('usr/lib/ocf/resource.d/t/tool', ocfScript({ start: 'no-such-tool || exit 1' }));
  install('usr/sbin/fence_typo', 'cat >/dev/null; echo "Login failed for admin" >&2; exit 1');
  const mistakes: readonly Mistake[] = [
    ['path', service('/usr/bin/slep 600'), /slep.*(No such file|not found|ENOENT|does not exist)/],
    [
      'mode',
      service(file('plain', '#!/bin/sh\nsleep 600\n', 0o644)),
      /plain.*(denied|executable|EACCES)/,
    ],
    ['interpreter', service(file('py', '#!/usr/bin/python9\n')), /python9|interpreter/],
    ['directory', service('sleep 601', 'directory=/srv/missing'), /\/srv\/missing/],
    ['user', service('sleep 602', 'user=nosuchuser'), /nosuchuser/],
    ['port', service(`${process.execPath} ${listener}`), /EADDRINUSE/],
    ['syntax', service(`${process.execPath} ${file('bad.cjs', 'let = = 1;')}`), /SyntaxError/],
    [
      'library',
      service(`${process.execPath} ${file('lib.cjs', 'require("leftpadd")')}`),
      /Cannot find module 'leftpadd'/,
    ],
    ['config', service('cat /etc/shop/missing.conf'), /missing.conf: No such file/],
    ['disk', service('dd if=/dev/zero of=/dev/full count=1'), /No space left on device/],
    ['option', service('sleep --forever'), /unrecognized option/],
    ['oneshot', service('true'), /exit code 0/],
    ['init', 'lsb:legacy', /bad directive on line 4/],
    [
      'timeout',
      'ocf:t:slow op start timeout=2s',
      /within 2s; last output: waiting for the NFS server/,
    ],
    ['signal', 'ocf:t:crash', /Segmentation fault.*loading tables/],
    ['tool', 'ocf:t:tool', /no-such-tool: (command )?not found/],
    ['agent', 'ocf:t:missing', /ocf:t:missing/],
    ['device', 'stonith:fence_typo', /Login failed for admin/],
  ];
  await configure(
    ...mistakes.map(([id, definition]) => `primitive m-${id} ${definition}`),
    'primitive after ocf:holdfast:dummy',
    'colocation with inf: after m-port',
    'primitive first ocf:holdfast:dummy',
    'group stack first m-config',
  );
  for (const [id, , cause] of mistakes) {
    const advice = new RegExp(
      `\\nFix: correct the cause, then run: crm resource cleanup m-${id}\\n`,
    );
    const answer = await waitFor('haone', `explain m-${id}`, advice);
    t.comment(answer);
    t.match(
      answer
        .split('\n')
        .filter((line) => line.includes(' failed on '))
        .join('\n'),
      cause,
      id,
    );
  }
  const { out } = await crm('hatwo', 'status');
  t.comment(out);
  for (const [id, , cause] of mistakes)
    t.match(out.slice(out.indexOf('What Is Wrong')), cause, `${id} in the status`);
  t.match(
    (await crm('haone', 'explain after')).out,
    /EADDRINUSE[^]*run: crm resource cleanup m-port\n/,
  );
});

void t.test('a service that dies soon after each start', async (t) => {
  const { cluster, crm, configure, waitFor } = await startDaemonPair(t);
  const [script, fixed] = [join(cluster.directory, 'flaky'), join(cluster.directory, 'fixed')];
  const text = `#!/bin/sh\n[ -e ${fixed} ] && exec sleep 603\nsleep 1\necho "lost the database" >&2\nexit 3\n`;
  writeFileSync(script, text, { mode: 0o755 });
  await configure(`primitive flaky ${service(script)}`);
  await waitFor('hatwo', 'status', /flaky keeps failing on haone/);
  for (let sample = 0; sample < 8; sample += 1) {
    const { out } = await crm('hatwo', 'status');
    t.notMatch(out, /flaky.*Started/);
    t.match(out, /exit code 3: lost the database/);
  }
  t.match((await crm('hatwo', 'explain flaky')).out, /lost the database[^]*keeps failing/);
  writeFileSync(fixed, '');
  t.notMatch(await waitFor('hatwo', 'status', /flaky.*Started/), 'keeps failing');

  const trace = join(cluster.directory, 'trace');
  const serviceLog = (): string =>
    readFileSync(
      join(cluster.node('haone').root, 'var/log/holdfast/resources/flaky.service.log'),
      'utf8',
    );
  const before = serviceLog();
  await crm('haone', `-w resource trace flaky ${trace}`);
  await eventually('the monitor is traced', () => {
    try {
      return readFileSync(join(trace, 'service/flaky.monitor.log'), 'utf8').includes(
        '== monitor returned 0',
      );
    } catch {
      return false;
    }
  });
  t.equal(serviceLog(), before, 'tracing restarts nothing');
});

void t.test('a node that is fenced for a failed stop', async (t) => {
  const { cluster, crm, configure, waitFor, install } = await startDaemonPair(t);
  const [off, busy] = [join(cluster.directory, 'off'), join(cluster.directory, 'busy')];
  const victim = cluster.node('haone').daemon;
  const fence = `case $(cat) in
*action=off*) kill -KILL ${victim.pid ?? ''}; touch ${off};;
*action=status*) [ ! -e ${off} ] || exit 2;;
esac`;
  install('usr/sbin/fence_kill', fence);
  const stop = `[ ! -e ${busy} ] || { echo "umount: target is busy" >&2; exit 1; }`;
  install('usr/lib/ocf/resource.d/t/disk', ocfScript({ stop }));
  await configure(
    'primitive power stonith:fence_kill params pcmk_host_list=haone',
    'primitive disk ocf:t:disk',
    'location l disk inf: haone',
    'property stonith-enabled=true stonith-action=off',
  );
  await waitFor('hatwo', 'status', /disk.*Started haone/);
  writeFileSync(busy, '');
  await crm('hatwo', 'resource stop disk');
  const because =
    /because the stop of disk failed there: error \(last output: umount: target is busy\)/;
  t.comment(await waitFor('hatwo', 'status', because));
  await stopProcess(victim, 'SIGKILL');
  rmSync(busy);
  cluster.node('haone').start();
  await waitFor('haone', 'status', /Online: \[ haone hatwo \]/, because);
  for (const line of ['explain disk', 'explain haone', 'explain fence haone'])
    t.match((await crm('haone', line)).out, because, line);
});
