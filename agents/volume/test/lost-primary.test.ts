/** Tests that a long `ping-timeout` does not delay the promotion after the loss of the primary. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { FakeDrbdPair } from '@holdfast/drbd/test/fake-pair.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

const SHORTEN = 'drbdadm net-options --ping-timeout=5 r0';
const PROMOTE = 'drbdadm primary r0';
const RESTORE = 'drbdadm net-options --ping-timeout=50 r0';

/** Promotes hatwo, and returns its changes. A `silent` primary is lost only when DRBD pings it. */
async function promote(
  setting: string,
  primary: 'silent' | 'alive' | 'demoted',
): Promise<readonly string[]> {
  const drbd = new FakeDrbdPair();
  for (const each of ['haone', 'hatwo']) drbd.run(each, ['drbdadm', 'up', 'r0']);
  if (primary !== 'demoted') drbd.run('haone', ['drbdadm', 'primary', 'r0']);
  const host = createAgentTestHost({
    node: 'hatwo',
    run: (command) => {
      if (command[1] === 'net-options') return '';
      if (command[1] === 'primary' && primary === 'silent') drbd.cutPower('haone');
      const ran = drbd.run('hatwo', command);
      return ran && { ...ran, stdout: ran.stdout.replace('ping-int 10;', setting) };
    },
  });
  const parameters = { drbd_resource: 'r0' };
  await agent.perform({ task: 'promote', resource: 'disk', parameters }, host);
  return host.commands.filter((line) => /^drbdadm (net-options|primary) /.test(line));
}

void t.test('the timeout is short only while a primary peer is tested', async (t) => {
  t.same(await promote('ping-timeout 50;', 'silent'), [SHORTEN, PROMOTE, RESTORE]);
  t.same((await promote('ping-timeout 50;', 'alive')).slice(-3), [SHORTEN, PROMOTE, RESTORE]);
  t.same(await promote('ping-timeout 50;', 'demoted'), [PROMOTE]);
  t.same(await promote('ping-timeout 3;', 'silent'), [PROMOTE]);
  t.same(await promote('', 'silent'), [PROMOTE]);
});
