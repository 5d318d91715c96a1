/** Tests that `crm corosync verify` counts votes as the daemon does. */
import t from 'tap';
import { FILE } from '../../support/corosync-file.ts';
import { shellFor } from '../../support/crm.ts';
import { fakeDaemon } from '../../support/fake-daemon.ts';

const THIRD = 'node {\nring0_addr: 192.0.2.3\nname: hathree\nnodeid: 3\n}';

void t.test("the expected votes include the quorum device's", async (t) => {
  for (const [node, votes, algorithm, expected] of [
    [
      '',
      'votes: 1',
      'ffsplit',
      /3 expected, 2 needed for quorum\nwait_for_all: .*\ndevice: 1 vote,/,
    ],
    [THIRD, 'votes: 2', 'lms', /5 expected, 3 needed for quorum\ndevice: 2 votes,/],
    [THIRD, '', 'lms', /5 expected, 3 needed for quorum\ndevice: 2 votes,/],
  ] as const) {
    const net = `net {\nhost: 192.0.2.9\ntls: off\nalgorithm: ${algorithm}\n}`;
    const text = FILE.replace('two_node: 1', `device {\nmodel: net\n${votes}\n${net}\n}`);
    const shell = await shellFor(await fakeDaemon(t));
    shell.files.set('/new.conf', text.replace('nodelist {', `$&\n${node}`));
    t.equal(await shell.run('corosync verify /new.conf'), 0, shell.said.err);
    t.match(shell.said.out, expected);
    shell.place.shell.client?.close();
  }
});
