/** Tests the commands for corosync.conf on a file whose comment is not UTF-8. */
import t from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';
import { CONF } from '../../support/several-nodes.js';

void t.test('a file with a Latin-1 comment is read, but never rewritten', async (t) => {
  const shell = await shellFor(await fakeDaemon(t), false, '/', {
    readBytes: () => Promise.resolve(Buffer.from(`\n# für\n${CONF}`, 'latin1')),
  });
  t.equal(await shell.run('corosync get totem.cluster_name'), 0);
  t.equal(shell.said.out, 'ha\n');
  for (const command of ['set totem.token 2000', 'del-node hatwo', 'push']) {
    shell.said.err = '';
    t.not(await shell.run(`corosync ${command}`), 0, command);
    t.match(shell.said.err, /line 2 contains bytes that are not valid UTF-8; retype/, command);
  }
  t.equal(shell.files.size, 0, 'nothing is written');
});
