/** Tests the actions of ocf:holdfast:compose with real Podman. */
import { missingEngines } from '@holdfast/harness/engines.js';
import t from 'tap';
import { bootProjectHost, checkLifeCycle } from './agent-project.ts';

void t.test('the agent with Podman', { skip: missingEngines() }, async (t) => {
  const { host, call } = await bootProjectHost(t, 'podman');
  await checkLifeCycle(t, 'podman', host, call);
  await host.must('systemctl stop podman.socket podman.service');
  t.match(await call('preflight'), /engine-unavailable.*podman.socket/);
});
