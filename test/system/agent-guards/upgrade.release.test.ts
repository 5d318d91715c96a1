/** A running service survives an upgrade, a daemon restart and a daemon crash, and can then be stopped. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';
import { builtRelease, LATEST_RELEASE, missingRelease } from '../../compatibility/build-release.ts';
import {
  NODES,
  preparePair,
  runCheckoutProgram,
  startNode,
  waitForPair,
} from '../../compatibility/pair.ts';

/** A start script without exec. Its child records its PID, and prints until it is told to fail. */
const script = (folder: string): string => `#!/bin/sh
sh -c 'echo $$ >>${folder}/starts; until rm ${folder}/fail 2>/dev/null; do echo tick; sleep 0.2; done; echo out of ink; exit 42'
exit
`;

function isRunning(pid: string): boolean {
  return existsSync(`/proc/${pid}`) && readFileSync(`/proc/${pid}/cmdline`, 'utf8') !== '';
}

const options = { skip: missingRelease(LATEST_RELEASE), timeout: 900_000 };
void t.test('a service outlives its daemon', options, async (t) => {
  const pair = preparePair(await builtRelease(LATEST_RELEASE), false);
  t.teardown(() => pair.cluster.close());
  const { folder } = pair;
  const crm = async (line: string, input = ''): Promise<string> => {
    const args = ['packages/crm/dist/main.js', ...line.split(' ')];
    const { code, out, err } = await runCheckoutProgram(
      { ...pair, checkout: CHECKOUT },
      args,
      input,
    );
    if (code !== 0) throw new Error(`crm ${line}: ${err}`);
    return out;
  };
  const starts = (): readonly string[] =>
    existsSync(join(folder, 'starts'))
      ? readFileSync(join(folder, 'starts'), 'utf8').trim().split('\n')
      : [];
  const restartDaemon = async (signal: NodeJS.Signals): Promise<void> => {
    await crm('configure property maintenance-mode=true');
    await waitForPair(pair);
    await pair.cluster.node('haone').stop(signal);
    startNode({ ...pair, checkout: CHECKOUT }, 'haone');
    await waitForPair(pair);
    await crm('-w configure property maintenance-mode=false');
    t.match(await crm('status'), /web\s.*Started haone/);
  };
  writeFileSync(join(folder, 'start'), script(folder), { mode: 0o755 });
  for (const name of NODES) {
    const conf = join(folder, name, 'etc/corosync/corosync.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('token: 1000', 'token: 5000'));
    startNode(pair, name);
  }
  await waitForPair(pair);
  await crm(
    'configure',
    `property stonith-enabled=false
primitive web ocf:holdfast:service params command=${folder}/start op monitor interval=1s
location home web -inf: hatwo
commit
`,
  );
  await eventually('the service starts', () => starts().length === 1);

  await restartDaemon('SIGTERM');
  t.same(starts().map(isRunning), [true], 'the upgrade does not restart it');
  await crm('-w resource stop web');
  t.same(starts().map(isRunning), [false], 'the child that the release started is stopped');

  await crm('-w resource start web');
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    await restartDaemon(signal);
    t.same(starts().map(isRunning), [false, true], `it survives a ${signal} of the daemon`);
  }
  writeFileSync(join(folder, 'fail'), '');
  await eventually('the status has the reason', async () => {
    const status = await crm('status');
    return /exit code 42: .*out of ink/.test(status) || status;
  });
  await crm('-w resource stop web');
  t.notOk(starts().some(isRunning));
});
