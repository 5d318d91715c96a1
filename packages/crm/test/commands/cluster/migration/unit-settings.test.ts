/** Tests that every setting of the old units is carried over or named. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readUnitSettings } from '#src/commands/cluster/migration/unit-settings.js';
import t, { type Test } from 'tap';

function read(t: Test, contents: Record<string, string>) {
  const root = t.testdir();
  for (const [path, text] of Object.entries(contents)) {
    mkdirSync(dirname(join(root, 'etc', path)), { recursive: true });
    writeFileSync(join(root, 'etc', path), text);
  }
  const { files, notes } = readUnitSettings(root);
  return { files, notes: notes.map((note) => note.replaceAll(root, '')) };
}

void t.test('variables for agents are carried over, and all others are named', (t) => {
  const { files, notes } = read(t, {
    'sysconfig/pacemaker':
      '# PCMK_debug=no\r\nPCMK_node_start_state=standby\r\nhttps_proxy=http://u:sesame@p\nTEXT="a\nB=c"\nexport X=1\nOCF_RESKEY_a=1',
    'default/corosync': 'COROSYNC_OPTIONS=-p\n',
  });
  t.match(notes, [
    '/etc/sysconfig/pacemaker:2: PCMK_node_start_state is not carried over',
    ':3: https_proxy is carried over to /etc/holdfast/environment',
    ':4: TEXT is carried over',
    ':6: export X is not carried over',
    ':7: OCF_RESKEY_a is not carried over',
    '/etc/default/corosync:1: COROSYNC_OPTIONS is not carried over',
  ]);
  t.notMatch(notes.join(), 'sesame');
  t.equal(files[0]?.content, 'https_proxy=http://u:sesame@p\nTEXT="a\nB=c"\n');
  t.match(files, [{ mode: 0o600 }, { content: 'EnvironmentFile=-/etc/holdfast/environment' }]);
  t.end();
});

void t.test('limits and dependencies are carried over from drop-ins', (t) => {
  const { files, notes } = read(t, {
    'systemd/system/pacemaker.service.d/override.conf':
      '[Unit]\nAfter=corosync.service \\\n iscsi.service\n[Service]\nLimitNOFILE=9000\nEnvironment="A=b c" PCMK_debug=yes\nEnvironmentFile=-/etc/extra\n',
    'systemd/system/corosync.service.d/delay.conf': '[Service]\nExecStartPre=/bin/sleep 60\n',
    'systemd/system/corosync.service.requires/sbd.service': '',
    'systemd/system/corosync.service.wants/vpn.service': '',
    'systemd/system/report.service': '[Unit]\nRequires=pacemaker.service\n',
    extra: 'ORACLE_SID=shop\n',
  });
  t.same(
    files.map(({ content }) => content),
    [
      'ORACLE_SID=shop\n',
      '[Unit]\nAfter=iscsi.service\nWants=vpn.service\n[Service]\nLimitNOFILE=9000\nEnvironment="A=b c"\nEnvironmentFile=-/etc/holdfast/environment\n',
    ],
  );
  for (const text of [
    ':6: PCMK_debug is not',
    'delay.conf:2: ExecStartPre is not',
    'report.service:2: Requires refers to pacemaker.service',
  ])
    t.match(notes.join('\n'), text);
  t.end();
});

void t.test('a huge file is named without being read', (t) => {
  const { files, notes } = read(t, { 'default/pacemaker': 'A=1\n'.repeat(300_000) });
  t.same(files, []);
  t.match(notes, [/pacemaker cannot be read.*1 MiB/]);
  t.end();
});
