/** Tests that `resource cleanup` waits until the cluster has probed the resource again. */
import { setTimeout } from 'node:timers/promises';
import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon, withStatus } from '../../support/fake-daemon.js';
import { FIRST, RUNNING } from '../../support/guide.js';

void t.test('cleanup returns only after the probes have finished', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], FIRST);
  const known = withStatus(daemon.cib, RUNNING);
  daemon.cib = known;
  // Another node is the DC and is still scheduling, so the local controller is idle.
  daemon.status = { ...daemon.status, dc: 'hatwo', controller: 'idle' };
  let isBack = false;
  // The history is already cleared when the daemon responds, but the probes finish later.
  const { asked } = daemon;
  asked.push = (...calls) => {
    if (calls.some(({ method }) => method === 'resource.cleanup')) {
      daemon.cib = withStatus(known, RUNNING.replaceAll(/<lrm_rsc_op [^>]*>/g, ''));
      void setTimeout(700).then(() => {
        isBack = true;
        daemon.cib = known;
      });
    }
    return asked.length;
  };
  t.match(await crm(daemon, ['resource', 'cleanup', 'fs_res']), { code: 0, err: '' });
  t.ok(isBack);
});

void t.test('cleanup and refresh also work with a daemon started before an upgrade', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure', 'primitive', 'a', 'ocf:heartbeat:Dummy']);
  daemon.isOld = true;
  for (const command of ['cleanup', 'refresh'])
    t.match(await crm(daemon, ['resource', command, 'a']), { code: 0, err: '' }, command);
});
