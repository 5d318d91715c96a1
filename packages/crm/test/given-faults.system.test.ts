/** Regression tests for small inputs that caused trouble for users. */
import { randomBytes } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FAULTS, missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { crm, crmProcess } from './support/crm.js';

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
    file: 'scheduler/rule-uname-remote.xml',
    why: 'a rule on #uname matches a remote node',
    says: [/Promote +db:\d +\( Unpromoted -> Promoted rem \)/, /Start +job +\( +rem \)/],
  },
  {
    file: 'scheduler/migrated-then-fenced.xml',
    why: 'a machine that has migrated is left alone',
    says: [/Transition Summary:\n\nExecuting/],
  },
  {
    file: 'corosync-logging-on-off.conf',
    why: 'on and off are yes and no',
    says: [/two_node: one node is enough for quorum/],
  },
];

for (const { file, why, says } of ROWS) {
  void t.test(why, async (t) => {
    const path = join(FAULTS, file);
    const command = file.endsWith('.xml')
      ? ['simulate', '--xml-file', path]
      : ['corosync', 'verify', path];
    const { code, out, err } = await crm({ path: '/nowhere' }, command);
    t.equal(code, 0, err);
    for (const text of says) t.match(err + out, text);
  });
}

const OFFLINE: readonly (readonly [file: string, words: string, says: RegExp])[] = [
  ['max-attempts-infinity.xml', 'verify', /^(?![^]*max-attempts)/],
  ['verify-file-needs-daemon.xml', 'verify', /^(?![^]*ERROR)/],
  ['old-name-has-no-effect.xml', 'configure property stonith-enabled=true', /fencing is enabled/],
  ['max-attempts-infinity.xml', 'configure load update op-depth.crm', /^(?![^]*depth)/],
  [
    'max-attempts-infinity.xml',
    'configure load update op-unknown-action.crm',
    /no action "defaults"/,
  ],
];

const skip = missing({ packages: ['resource-agents'] });

void t.test('a CIB file is verified and changed without a daemon', { skip }, async (t) => {
  const copy = join(t.testdir(), 'cib.xml');
  for (const [file, line, says] of OFFLINE) {
    copyFileSync(join(FAULTS, file), copy);
    const words = line
      .split(' ')
      .map((word) => (word.endsWith('.crm') ? join(FAULTS, word) : word));
    const { code, err } = await crmProcess({ path: '/nowhere' }, words, '', { CIB_file: copy });
    t.equal(code, 0, `${line}: ${err}`);
    t.match(err, says, line);
  }
});

void t.test('a Corosync 2 file with a cipher is accepted', { skip }, async (t) => {
  const root = t.testdir({ etc: { holdfast: {} } });
  writeFileSync(join(root, 'etc/holdfast/authkey'), randomBytes(128), { mode: 0o400 });
  const path = join(FAULTS, 'corosync2-udpu-cipher.conf');
  const result = await crm({ path: '/nowhere' }, ['--root', root, 'corosync', 'verify', path]);
  t.match(result, { code: 0, err: /encrypted with AES-256-GCM/ });
});

void t.test("the scheduler's actions are those of Pacemaker", { skip }, async (t) => {
  const actions = (text: string): readonly string[] =>
    (text.match(/^ {2}\* (Resource action:|Fencing ).*/gm) ?? [])
      .map((line) => line.replace(/ +/g, ' '))
      .sort();
  for (const name of [
    'order-tag-promote',
    'remote-fenced-reconnect',
    'unfence-changed',
    'promote-broken-group',
  ]) {
    const path = join(FAULTS, 'scheduler', name);
    const { out } = await crm({ path: '/nowhere' }, ['simulate', '--xml-file', `${path}.xml`]);
    t.same(actions(out), actions(readFileSync(`${path}.expected.txt`, 'utf8')), name);
  }
});
