/** Tests that each startup mistake is reported in one message, with its location and a fix. */
import { createSocket } from 'node:dgram';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import {
  clientOf,
  conf,
  endDaemon,
  newPlace,
  removePlace,
  rootOf,
  startAndFail,
  startDaemon,
  writeConf,
} from './support/daemons.ts';

void t.test('an invalid configuration is rejected with the file, line, value and fix', (t) => {
  const place = newPlace();
  const rows: readonly { why: string; text: string | undefined; code: number; says: RegExp }[] = [
    { why: 'no file', text: undefined, code: 66, says: /corosync\.conf: no such file/ },
    {
      why: 'unknown key',
      text: conf(place).replace('two_node', 'two_nodes'),
      code: 78,
      says: /corosync\.conf:\d+: .*two_nodes.*two_node/,
    },
    {
      why: 'bad number',
      text: conf(place).replace('token: 1000', 'token: fast'),
      code: 78,
      says: /corosync\.conf:5: .*"fast"/,
    },
    {
      why: 'a node twice',
      text: conf(place).replace('nodeid: 2', 'nodeid: 1'),
      code: 78,
      says: /corosync\.conf:\d+: .*nodeid/,
    },
    {
      why: 'a name that leads to this host alone',
      text: conf(place)
        .replace(`${place.net}.1`, 'localhost')
        .replace(`${place.net}.2`, '203.0.113.7'),
      code: 78,
      says: /corosync\.conf:\d+: .*"localhost" resolves to the loopback address 127\.0\.0\.1 on this host[,;] .*\/etc\/hosts/,
    },
    {
      why: 'a brace too few',
      text: conf(place).slice(0, -2),
      code: 78,
      says: /corosync\.conf:\d+: /,
    },
  ];
  for (const { why, text, code, says } of rows) {
    if (text !== undefined) writeConf(place, 'haone', text);
    const done = startAndFail(place, 'haone');
    t.equal(done.code, code, `${why}: exit code`);
    t.match(done.said, says, why);
    t.notMatch(done.said, /\n\s+at /, `${why}: no stack trace`);
  }
  removePlace(place);
  t.end();
});

void t.test(
  'a directory as the file, an unknown node and an unknown option have distinct exit codes',
  (t) => {
    const place = newPlace();
    mkdirSync(join(rootOf(place, 'haone'), 'etc/corosync/corosync.conf'), { recursive: true });
    t.equal(startAndFail(place, 'haone').code, 74);
    writeConf(place, 'hathree', conf(place));
    const unknown = startAndFail(place, 'hathree');
    t.equal(unknown.code, 68);
    t.match(unknown.said, /"hathree" is not in the nodelist, which contains haone, hatwo/);
    t.equal(startAndFail(place, 'hathree', ['--colour']).code, 64);
    removePlace(place);
    t.end();
  },
);

void t.test('a port that is already in use is reported', async (t) => {
  const place = newPlace();
  writeConf(place, 'haone', conf(place));
  const other = createSocket('udp4');
  await new Promise<void>((resolve) => {
    other.bind(5405, `${place.net}.1`, resolve);
  });
  const done = startAndFail(place, 'haone');
  t.equal(done.code, 69);
  t.match(done.said, new RegExp(`port 5405 on ${place.net.replaceAll('.', '\\.')}\\.1`));
  other.close();
  removePlace(place);
});

void t.test('a second daemon is rejected and does not affect the first', async (t) => {
  const place = newPlace();
  writeConf(place, 'haone', conf(place));
  const first = startDaemon(place, 'haone');
  t.teardown(async () => {
    await endDaemon(first, 'SIGKILL');
    removePlace(place);
  });
  const client = await clientOf(place, 'haone');
  client.close();
  const life = (): string =>
    readFileSync(join(rootOf(place, 'haone'), 'var/lib/holdfast/life'), 'utf8');
  const before = life();
  const second = startAndFail(place, 'haone');
  t.equal(second.code, 69);
  t.match(second.said, /another daemon is listening there; stop it first/);
  t.equal(life(), before);
});
