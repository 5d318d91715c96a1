/** Tests that a long `ping-timeout` does not delay the promotion after the loss of the primary. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import {
  CommandPair,
  type DrbdVersion,
  testEachVersion,
} from '@holdfast/simulated-drbd/test/command-pair.js';
import { agent } from '@holdfast/volume';

const SHORTEN = 'drbdadm net-options --ping-timeout=5 r0';
const PROMOTE = 'drbdadm primary r0';
const RESTORE = 'drbdadm net-options --ping-timeout=50 r0';

/** Promotes hatwo, and returns its changes. A `silent` primary is lost only when DRBD pings it. */
async function promote(
  version: DrbdVersion,
  setting: string,
  primary: 'silent' | 'alive' | 'demoted',
): Promise<readonly string[]> {
  const drbd = new CommandPair({ version }).start();
  if (primary === 'demoted') drbd.drbdadm('haone', 'secondary');
  const host = createAgentTestHost({
    node: 'hatwo',
    run: (command) => {
      if (command[1] === 'net-options') return '';
      if (command[1] === 'primary' && primary === 'silent') drbd.cutPower('haone');
      const ran = drbd.run('hatwo', command);
      return (
        ran && {
          ...ran,
          stdout: ran.stdout
            .replace(/ping-(int|timeout) \d+;/g, '')
            .replace(/\bnet \{/, `$& ${setting}`),
        }
      );
    },
  });
  const parameters = { drbd_resource: 'r0' };
  await agent.perform({ task: 'promote', resource: 'disk', parameters }, host);
  return host.commands.filter((line) => /^drbdadm (net-options|primary) /.test(line));
}

testEachVersion('the timeout is short only while a primary peer is tested', async (t, version) => {
  t.same(await promote(version, 'ping-timeout 50;', 'silent'), [SHORTEN, PROMOTE, RESTORE]);
  t.same((await promote(version, 'ping-timeout 50;', 'alive')).slice(-3), [
    SHORTEN,
    PROMOTE,
    RESTORE,
  ]);
  t.same(await promote(version, 'ping-timeout 50;', 'demoted'), [PROMOTE]);
  t.same(await promote(version, 'ping-timeout 3;', 'silent'), [PROMOTE]);
  t.same(await promote(version, '', 'silent'), [PROMOTE]);
});
