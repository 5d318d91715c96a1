/** Regression tests for small inputs that caused trouble for users. */
import { join } from 'node:path';
import { missing, SHARED } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { crm } from './support/crm.js';

const FAULTS = 'cases/faults';

type Row = { readonly file: string; readonly why: string; readonly says: readonly RegExp[] };

const ROWS: readonly Row[] = [
  {
    file: 'host-map-comma.xml',
    why: 'a comma where pairs are parted by semicolons',
    says: [/WARNING: .*pcmk_host_map.*only one pair.*haone cannot be fenced/],
  },
  {
    file: 'monitor-without-interval.xml',
    why: 'a monitor that would never run',
    says: [/WARNING: .*without an interval.* failures of web go undetected/],
  },
  {
    file: 'simulate-unmanaged-group.xml',
    why: 'the status afterwards is what the plan says',
    says: [/Start +vip +\( hatwo \)/, /Revised[^]*vip\t.*Started hatwo/],
  },
  {
    file: 'migrate-then-stop.xml',
    why: 'a machine leaves before its hypervisor stops',
    says: [/vm1 +stop on haone[^]*libvirtd +stop on haone/],
  },
  {
    file: 'corosync-logging-on-off.conf',
    why: 'on and off are yes and no',
    says: [/two_node: one node is enough for quorum/],
  },
];

for (const { file, why, says } of ROWS) {
  void t.test(why, { skip: missing({ shared: [FAULTS] }) }, async (t) => {
    const path = join(SHARED, FAULTS, file);
    const command = file.endsWith('.xml')
      ? ['simulate', '--xml-file', path]
      : ['corosync', 'verify', path];
    const { code, out, err } = await crm({ path: '/nowhere' }, command);
    t.equal(code, 0, err);
    for (const text of says) t.match(err + out, text);
  });
}
