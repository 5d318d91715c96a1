/** Tests the sockets for non-root users when the user lookup hangs or a socket path is occupied. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, instant } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import { boot, cluster } from '@holdfast/node/test/support/cluster.js';
import t, { type Test } from 'tap';
import { pathsUnder } from '#src/config/paths.js';
import type { NodeDriver } from '#src/node/driver.js';
import { UserSockets } from '#src/api/access/user-sockets.js';

type Bench = {
  readonly sockets: UserSockets;
  readonly run: string;
  readonly said: string[];
  /** Lets the blocked user lookup return. */
  readonly answer: () => void;
  readonly pass: (ms: number) => void;
};

function bench(t: Test): Bench {
  const root = mkdtempSync(join(tmpdir(), 'hfd-sockets-'));
  const paths = pathsUnder(root, undefined);
  mkdirSync(paths.run, { recursive: true });
  const answers = join(root, 'answers');
  const group = `haclient:x:${process.getgid?.() ?? 0}:`;
  const getent = `#!/bin/sh\nwhile [ ! -e ${answers} ]; do sleep 0.1; done\n[ "$1" = group ] && echo "${group}"\n`;
  mkdirSync(join(root, 'bin'));
  writeFileSync(join(root, 'bin/getent'), getent, { mode: 0o755 });
  const before = process.env['PATH'];
  process.env['PATH'] = `${join(root, 'bin')}:${before ?? ''}`;
  const { hosts, ...rest } = cluster(['a'], false);
  const [host] = hosts;
  if (host === undefined) throw new Error('one host');
  boot({ hosts, ...rest }, host);
  const said: string[] = [];
  let now = 0;
  const log = { write: ({ text }: { readonly text: string }) => said.push(text) };
  const world = { now: () => instant(now), parts: { node: host.machine, log } };
  const refuse = (): Promise<never> => Promise.reject(new Error('nobody asks here'));
  const sockets = new UserSockets({
    paths,
    world: world as unknown as NodeDriver,
    api: () => Promise.resolve(fail({ code: 'failed', message: 'nobody asks here' })),
    tools: refuse,
  });
  t.teardown(async () => {
    writeFileSync(answers, '');
    await sockets.close();
    process.env['PATH'] = before;
    rmSync(root, { recursive: true, force: true });
  });
  return {
    sockets,
    run: paths.run,
    said,
    answer: () => {
      writeFileSync(answers, '');
    },
    pass: (ms) => {
      now += ms;
    },
  };
}

void t.test('a hung user lookup does not block startup', async (t) => {
  const { sockets, run, answer } = bench(t);
  await sockets.begin();
  const reading = join(run, 'holdfast-read.sock');
  t.notOk(existsSync(reading), 'the lookup has not returned yet');
  answer();
  await eventually('the group has its socket', () => existsSync(reading));
});

void t.test('opening a socket is retried after a failure', async (t) => {
  const { sockets, run, said, answer, pass } = bench(t);
  await sockets.begin();
  const taken = join(run, 'tools-read.sock');
  mkdirSync(taken);
  answer();
  await eventuallyValue(
    'the failure is in the log',
    () => said,
    (seen) => seen.length > 0,
  );
  t.match(said[0], /^could not create the socket for haclient: /);
  t.notOk(existsSync(join(run, 'holdfast-read.sock')), 'either both sockets exist or neither does');
  rmSync(taken, { recursive: true });
  pass(60_000);
  await eventually('the group has its socket', () => existsSync(taken));
});

void t.test('a socket that is still being opened is closed with the others', async (t) => {
  const { sockets, run, answer } = bench(t);
  await sockets.begin();
  answer();
  const withinLimit = loopLimit('the read-only socket is created');
  while (withinLimit() && !existsSync(join(run, 'holdfast-read.sock'))) await nextTurn();
  await sockets.close();
  await sleep(200);
  t.notOk(existsSync(join(run, 'tools-read.sock')));
});
