/** Tests that each startup mistake is reported in one message, with its location and a fix. */
import { createSocket } from 'node:dgram';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';

void t.test('an invalid configuration is rejected with the file, line, value and fix', (t) => {
  const cluster = clusterFor(t);
  const rows: readonly { why: string; text: string | undefined; code: number; says: RegExp }[] = [
    { why: 'no file', text: undefined, code: 66, says: /corosync\.conf: no such file/ },
    {
      why: 'unknown key',
      text: cluster.conf().replace('two_node', 'two_nodes'),
      code: 78,
      says: /corosync\.conf:\d+: .*two_nodes.*two_node/,
    },
    {
      why: 'bad number',
      text: cluster.conf().replace('token: 1000', 'token: fast'),
      code: 78,
      says: /corosync\.conf:5: .*"fast"/,
    },
    {
      why: 'a node twice',
      text: cluster.conf().replace('nodeid: 2', 'nodeid: 1'),
      code: 78,
      says: /corosync\.conf:\d+: .*nodeid/,
    },
    {
      why: 'a name that leads to this host alone',
      text: cluster
        .conf()
        .replace(`${cluster.net}.1`, 'localhost')
        .replace(`${cluster.net}.2`, '203.0.113.7'),
      code: 78,
      says: /corosync\.conf:\d+: .*"localhost" resolves to the loopback address 127\.0\.0\.1 on this host[,;] .*\/etc\/hosts/,
    },
    {
      why: 'a brace too few',
      text: cluster.conf().slice(0, -2),
      code: 78,
      says: /corosync\.conf:\d+: /,
    },
  ];
  for (const { why, text, code, says } of rows) {
    if (text !== undefined) cluster.node('haone').writeConf(text);
    const done = cluster.node('haone').startAndFail();
    t.equal(done.code, code, `${why}: exit code`);
    t.match(done.stderr, says, why);
    t.notMatch(done.stderr, /\n\s+at /, `${why}: no stack trace`);
  }
  t.end();
});

void t.test(
  'a directory as the file, an unknown node and an unknown option have distinct exit codes',
  (t) => {
    const cluster = clusterFor(t);
    mkdirSync(join(cluster.node('haone').root, 'etc/corosync/corosync.conf'), { recursive: true });
    t.equal(cluster.node('haone').startAndFail().code, 74);
    cluster.node('hathree').writeConf(cluster.conf());
    const unknown = cluster.node('hathree').startAndFail();
    t.equal(unknown.code, 68);
    t.match(unknown.stderr, /"hathree" is not in the nodelist, which contains haone, hatwo/);
    t.equal(cluster.node('hathree').startAndFail(['--colour']).code, 64);
    t.end();
  },
);

void t.test('a port that is already in use is reported', async (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf());
  const other = createSocket('udp4');
  await new Promise<void>((resolve) => {
    other.bind(5405, `${cluster.net}.1`, resolve);
  });
  const done = cluster.node('haone').startAndFail();
  t.equal(done.code, 69);
  t.match(done.stderr, new RegExp(`port 5405 on ${cluster.net.replaceAll('.', '\\.')}\\.1`));
  other.close();
});

void t.test('a second daemon is rejected and does not affect the first', async (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf());
  cluster.node('haone').start();
  const client = await cluster.node('haone').connect();
  client.close();
  const life = (): string =>
    readFileSync(join(cluster.node('haone').root, 'var/lib/holdfast/life'), 'utf8');
  const before = life();
  const second = cluster.node('haone').startAndFail();
  t.equal(second.code, 69);
  t.match(second.stderr, /another daemon is listening there; stop it first/);
  t.equal(life(), before);
});
