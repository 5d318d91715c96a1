import { formatXml } from '@holdfast/cib';
import { loadConfiguration } from '@holdfast/crm-language/test/support/configuration-lines.js';
import t from 'tap';
import { retireOldMachine } from '#src/commands/cluster/setup/join/finish-join.js';
import { shellFor } from '../../../support/crm.js';
import { fakeDaemon, withStatus } from '../../../support/fake-daemon.js';

void t.test(
  'a replacement is recorded, and awaits a setup only if a workload needs one',
  async (t) => {
    for (const agent of ['systemd:nginx', 'Dummy']) {
      const daemon = await fakeDaemon(t);
      daemon.cib = loadConfiguration(daemon.cib, `primitive web ${agent}`);
      daemon.cib = withStatus(
        daemon.cib,
        '<status><node_state id="2" uname="hatwo" in_ccm="true" crmd="online" join="member"/></status>',
      );
      const shell = await shellFor(daemon);
      await shell.run('node standby hatwo');
      await retireOldMachine(shell.place.shell, 'hatwo');
      t.equal(formatXml(daemon.cib).includes('holdfast-unprepared'), agent !== 'Dummy');
      await shell.run('node online hatwo');
      t.notMatch(formatXml(daemon.cib), /holdfast-unprepared/);
      t.match(formatXml(daemon.cib), /holdfast-replaced/);
    }
  },
);
