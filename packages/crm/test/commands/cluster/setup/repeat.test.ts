/** Tests `cluster init` and `cluster join` on a member, and as dry runs. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assert, md5, SECRET_IN_FILE } from '@holdfast/base';
import { fenceKindNamed, type SetupAnswers } from '@holdfast/bootstrap';
import { emptyCib } from '@holdfast/cib';
import { parseCrmObject, putCrmObject } from '@holdfast/crm-language';
import t from 'tap';
import { writeSetupRecord } from '#src/commands/cluster/setup/record.js';
import { secretPath } from '#src/host/secret-files.js';
import { changeReportOf } from '../../../support/change-report.js';
import { shellFor } from '../../../support/crm.js';
import { temporaryRoot } from '../../../support/joining.js';
import { nodesBench } from '../../../support/several-nodes.js';

const { shell, daemon } = await nodesBench(t);
const SAME = { code: 0, changed: false, dryRun: false, differences: [], errors: [] };
const LOGIN = { 'fence-address': '2001:db8::9', 'fence-user': 'ops', 'password-file': 's3cret' };
const PDU = {
  fence: 'pdu',
  'fence-address': '192.0.2.9',
  'fence-plug': '5,6',
  'password-file': 's3cret',
};
const SETUPS: readonly SetupAnswers[] = [
  PDU,
  {
    ...PDU,
    'fence-address': '192.0.2.9,192.0.2.8',
    'fence-second-plug': '2',
    'second-password-file': 'b',
  },
  { fence: 'ipmi', ...LOGIN },
  { fence: 'redfish', ...LOGIN, 'fence-certificate': 'ab'.repeat(32) },
  { fence: 'smartplug', ...LOGIN, 'fence-plug': '1', 'fence-certificate': '/ca.pem' },
  {
    fence: 'libvirt',
    ...LOGIN,
    'fence-address': 'kvm:2222',
    'fence-plug': 'vm',
    'fence-identity': '/key',
  },
  { fence: 'proxmox', ...LOGIN, 'fence-plug': '101', 'fence-certificate': 'system' },
  { fence: 'vmware', ...LOGIN, 'fence-plug': 'Shop 1', 'fence-certificate': 'insecure' },
  { fence: 'sbd', 'fence-disk': '/dev/a,/dev/b' },
  { fence: 'watchdog' },
  { fence: 'manual' },
  { fence: 'none' },
];

function configure(answers: SetupAnswers): void {
  const devices = fenceKindNamed(answers['fence'])?.devices('haone', answers) ?? [];
  daemon.cib = devices.reduce((cib, { id, agent, parameters }) => {
    const params = Object.entries(parameters).map((pair) => pair.join('='));
    const parsed = parseCrmObject(['primitive', id, `stonith:${agent}`, 'params', ...params]);
    const put = parsed.ok
      ? putCrmObject(cib, parsed.value, { comments: [], isUpdate: true })
      : parsed;
    assert(put.ok, id);
    return put.value;
  }, emptyCib());
}

/** Password files end with a lone CR. */
function repeat(answers: SetupAnswers, command = 'init'): ReturnType<typeof changeReportOf> {
  const options = Object.entries(answers).map(([name, value]) => {
    shell.files.set(name, `${value}\r`);
    return `--${name}=${name.endsWith('-file') ? name : value}`;
  });
  return changeReportOf(shell, 'cluster', command, ...options);
}

void t.test('every option of every fencing method is compared', async (t) => {
  for (const answers of SETUPS) {
    configure(answers);
    t.strictSame(await repeat(answers), SAME, answers['fence'] ?? '');
    for (const setting of Object.keys(answers)) {
      const otherKind = answers['fence'] === 'none' ? 'manual' : 'none';
      const { code, changed, differences } = await repeat({
        ...answers,
        [setting]: setting === 'fence' ? otherKind : '7',
      });
      t.same([code, changed, differences.map((each) => each.setting)], [1, false, [setting]]);
      assert(!(shell.said.out + shell.said.err).includes('s3cret'), 'the password is hidden');
    }
  }
});

void t.test(
  'other spellings and stashed passwords are equal, and join reads no code',
  async (t) => {
    configure({ ...PDU, 'password-file': SECRET_IN_FILE });
    const path = secretPath(shell.place.shell, { resource: 'fence-haone', parameter: 'community' });
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 's3cret');
    writeFileSync(`${path}.sign`, md5('s3cret'));
    const same = { ...PDU, code: '-', node: 'HAONE', address: '192.0.2.1', 'fence-plug': '6,05' };
    t.strictSame(await repeat(same, 'join'), SAME);
    t.same(
      (await repeat({ code: '-', 'fence-plug': '5', 'password-file': 'x' }, 'join')).differences,
      [
        { setting: 'fence-plug', current: '5,6', requested: '5' },
        { setting: 'password-file', current: '(hidden)', requested: '(hidden)' },
      ],
    );
  },
);

void t.test('each other difference names the command that resolves it', async (t) => {
  const { errors } = await repeat({
    name: 'b',
    node: 'c',
    address: '192.0.2.10',
    'qnetd-hostname': 'd',
    watchdog: '/dev/e',
  });
  t.match(errors, [/rename b/, /remove haone/, /renumber/, /init qdevice/, /init watchdog/]);
});

void t.test('the command lines of 0.5.0 still succeed on a member', async (t) => {
  configure(PDU);
  t.equal(await shell.runCommand('cluster', 'init', '--fence-plug=7'), 0);
  t.match(shell.said, { out: /fence-plug: 5,6 -> 7/, err: /WARNING: .* edit fence-haone/ });
  t.equal(await shell.runCommand('cluster', 'init', '--password-file=deleted'), 0);
  t.equal(await shell.runCommand('cluster', 'init', '--fence-plug=7', '--dry-run'), 1);
});

void t.test('a dry run writes nothing, and --json never replaces a stopped member', async (t) => {
  const root = temporaryRoot(t);
  const nowhere = { path: join(root, 'nobody.sock') };
  const fresh = await shellFor(nowhere, false, root);
  const stopped = await shellFor(nowhere, false, shell.place.shell.options.root);
  await writeSetupRecord(stopped.place.shell, {
    command: 'init',
    node: 'haone',
    isComplete: true,
    completed: [],
  });
  const before = readdirSync(root, { recursive: true });
  for (const command of [['init'], ['join', '--code=-']]) {
    const words = ['cluster', ...command, '--node=haone', '--address=127.0.0.1', '--fence=manual'];
    t.strictSame(await changeReportOf(fresh, ...words, '--dry-run', '--quiet'), {
      ...SAME,
      changed: true,
      dryRun: true,
    });
    t.match(await changeReportOf(stopped, ...words, '--force'), { code: 102, changed: false });
  }
  t.equal(await fresh.runCommand('cluster', 'init', '--back-to-pacemaker', '--dry-run'), 64);
  t.same(readdirSync(root, { recursive: true }), before);
});
