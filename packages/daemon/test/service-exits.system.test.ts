/** Tests that real daemons restart a killed service without waiting for its monitor interval. */
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { ocfScript, startDaemonPair } from './support/pair.ts';

const PID_FILE = '"$HA_RSCTMP/script.pid"';

void t.test('killed services are restarted long before their next monitor', async (t) => {
  const { cluster, configure, install } = await startDaemonPair(t);
  const node = cluster.node('haone');
  install(
    'usr/lib/ocf/resource.d/t/app',
    ocfScript({
      start: `sleep 600 </dev/null >/dev/null 2>&1 & echo $! > ${PID_FILE}`,
      stop: `kill "$(cat ${PID_FILE})"`,
      monitor: `kill -0 "$(cat ${PID_FILE})" || exit 7`,
    }),
  );
  await configure(
    'primitive script ocf:t:app op monitor interval=1h',
    'primitive plugin ocf:holdfast:service params command="sleep 601" match_command=false op monitor interval=1h',
    'location l { script plugin } inf: haone',
  );
  for (const [resource, file] of [
    ['script', 'script.pid'],
    ['plugin', 'service-plugin.pid'],
  ] as const) {
    const readPid = (): number => Number.parseInt(node.read(`run/resource-agents/${file}`), 10);
    await eventually(`${resource} is monitored`, () =>
      node.log().includes(`"resource":"${resource}","task":"monitor","intervalMs":3600000`),
    );
    const pid = readPid();
    if (resource === 'script')
      await eventually('the process is recorded', () =>
        node.read('run/holdfast/processes').includes(`\n${pid} `),
      );
    process.kill(pid, 'SIGKILL');
    await eventuallyValue(`${resource} is restarted`, readPid, (next) => next > 0 && next !== pid);
    t.match(node.log(), `a process of ${resource} has exited`);
  }
});
