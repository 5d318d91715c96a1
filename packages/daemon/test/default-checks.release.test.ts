/** Tests on two real daemons what the cluster checks although the configuration has no monitors. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { bench, drawAddress } from '@holdfast/lab/test/bench.js';
import t from 'tap';

const skip = missing({ packages: ['fence-agents', 'snmp'] });

void t.test('a mistyped port, another host key and a dead service', { skip }, async (t) => {
  const address = drawAddress();
  const startLab = () =>
    bench(
      [{ name: 'haone' }, { name: 'hatwo' }],
      [
        { name: 'con', kind: 'console', address, port: 2222, feeds: ['haone', 'hatwo'] },
        { name: 'lan', kind: 'snmp', address, port: 1161, family: 'if-mib', feeds: [null, null] },
      ],
    );
  let lab = await startLab();
  t.teardown(() => lab.close());
  const cluster = clusterFor(t);
  await cluster.start();
  const { root } = cluster.node('haone');
  const crm = async (line: string, input = ''): Promise<string> => {
    const words = [process.execPath, programPath('crm'), ...line.split(' ')];
    const ran = await runProgram(words, { env: { ...process.env, HOLDFAST_ROOT: root } }, input);
    return ran.out + ran.err;
  };
  const until = (line: string, pattern: RegExp, isShown = true): Promise<string> =>
    eventuallyValue(
      `crm ${line}: ${String(pattern)}`,
      () => crm(line),
      (text) => pattern.test(text) === isShown,
      { timeoutMs: 90_000, intervalMs: 2000 },
    );

  const state = join(root, 'web.state');
  await crm(
    'configure',
    `primitive con stonith:fence-console params ip=${address} ipport=2222 username=apc password=apc pcmk_host_map="haone:1;hatwo:2"
primitive web ocf:holdfast:dummy params state=${state}
location home web inf: haone\n`,
  );
  await until('explain web', /Note: web has no op monitor, so the cluster has added one/);
  await crm('--wait resource start web');
  t.notMatch(await crm('configure show'), /monitor/);
  t.notMatch(await crm('status'), /no monitor/);
  rmSync(state);
  await until('status', /monitor.*not running|not running.*monitor/i);

  await lab.close();
  lab = await startLab();
  await crm('resource param con set login_timeout 6');
  const shown = await until('fence status', /set host_key \S+/);
  t.match(await until('status', /another device may/), /run crm resource param con set host_key/);
  const [, advice = ''] = /run crm (resource param con set host_key '?[\w:+/]+)/.exec(shown) ?? [];
  await crm(advice.replace("'", ''));
  await until('status', /Failover: ready/);

  await crm(
    'configure',
    `primitive lan stonith:fence_ifmib params ip=${address} ipport=1161 community=private pcmk_host_map="haone:1;hatwo:9"\n`,
  );
  t.notMatch(await until('status', /lan reports that hatwo is off/), /reports that haone is off/);
});
