/** The life of a site, from the office in which it is built to its first updates. */
import { strict as assert } from 'node:assert';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { assertChanged, assertStopped, assertUnchanged, play } from './ansible.ts';
import { codeBlocks, missingLines, readSection } from './pages.ts';
import { checkOrders, checkReports, writeSiteFile } from './rollout-site.ts';

type Stage = {
  readonly name: string;
  readonly run: (hosts: SystemdHosts) => Promise<void>;
  /** The number of times that the stage switches a host off. Defaults to 0. */
  readonly powerCuts?: number;
};

export const ROLLOUT_STAGES: readonly Stage[] = [
  { name: 'check mode leaves fresh hosts alone', run: preview },
  { name: 'one file gives a proven pair', run: build, powerCuts: 2 },
  { name: 'a second run changes nothing', run: repeat },
  { name: 'an edited file shows its differences', run: compare },
  { name: 'the pair boots on another subnet', run: (hosts) => hosts.moveToSubnet('10.80.0') },
  { name: 'one command renumbers it', run: renumber },
  { name: 'a run with the new addresses changes nothing', run: repeat },
  { name: 'a pair that is not ready is not patched', run: refusePatch },
  { name: 'a host is not patched if its services fail on the patched peer', run: abandonPatch },
  { name: 'the pair is patched under a writing client', run: patch },
];

const REHEARSE = '--extra-vars=holdfast_rehearse=true';
const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';
const VERSION = 'dpkg-query --show till';
const RIVAL = `[Service]
ExecStart=python3 -m http.server -b 127.0.0.1 -d /mnt 8080
[Install]
WantedBy=multi-user.target
`;
const SETTINGS = `crm configure show; ${BOOT_ID}
  find /etc/holdfast /etc/holdfast-web /etc/postgresql -type f | sort | xargs cksum
  systemctl show -p InvocationID holdfast holdfast-web shop`;

function onBoth({ one, two }: SystemdHosts, script: string): Promise<readonly string[]> {
  return Promise.all([one.must(script), two.must(script)]);
}

function assertGuideOutput(heading: string, output: string): void {
  const [expected] = codeBlocks(readSection('docs/guide/sites.md', heading), 'text');
  assert.ok(expected !== undefined, `"${heading}" shows no output`);
  assert.deepEqual(missingLines(expected, output), []);
}

async function preview(hosts: SystemdHosts): Promise<void> {
  assertChanged(await play(hosts, 'playbook.yml', REHEARSE, '--check'));
  await onBoth(hosts, 'test ! -e /etc/holdfast; test ! -e /etc/postgresql');
}

async function build(hosts: SystemdHosts): Promise<void> {
  const result = await play(hosts, 'playbook.yml', REHEARSE, '-v');
  assertChanged(result);
  assertGuideOutput('Build each pair from one file', result.text);
  await hosts.one.until('crm status', /Failover: ready and proven/);
  assert.match(await hosts.three.must('holdfast arbiter status'), /store-3/);
  for (const log of [result.text, ...(await onBoth(hosts, 'journalctl'))])
    assert.ok(!log.includes('change-me'), 'a log contains the password');
  await checkOrders(hosts);
  await checkReports(hosts);
}

async function repeat(hosts: SystemdHosts): Promise<void> {
  const before = await onBoth(hosts, SETTINGS);
  assertUnchanged(await play(hosts, 'playbook.yml', REHEARSE));
  assert.deepEqual(await onBoth(hosts, SETTINGS), before);
}

async function compare(hosts: SystemdHosts): Promise<void> {
  const before = await onBoth(hosts, SETTINGS);
  await writeSiteFile(hosts, (text) =>
    text
      .replace('{ qnetd-hostname', '{ qdevice-tls: off, qnetd-hostname')
      .replace('/alerts', '/incidents')
      .replace('site: store-3', 'site: store-4'),
  );
  const { isOk, changed, text } = await play(hosts, 'playbook.yml', '--check', '--diff');
  // The arbitrator, the alert, and the heartbeat of each node.
  assert.ok(isOk && changed === 4 && /^\+.*store-4/m.test(text), text);
  await writeSiteFile(hosts, (file) => file.replace('.110, data', '.111, data'));
  assertStopped(await play(hosts, 'playbook.yml'), /address: \S+\.110\S* -> \S+\.111/);
  await writeSiteFile(hosts);
  assert.deepEqual(await onBoth(hosts, SETTINGS), before);
}

async function renumber(hosts: SystemdHosts): Promise<void> {
  await writeSiteFile(hosts);
  const output = await hosts.one.must('crm cluster renumber 10.78.0.0/24=10.80.0.0/24 --yes');
  assertGuideOutput('Ship it', output);
  await hosts.two.until('crm status', /Failover: ready/);
  await checkOrders(hosts);
  await checkReports(hosts);
}

async function assertNotPatched(hosts: SystemdHosts, reason: RegExp): Promise<void> {
  const before = await onBoth(hosts, `${BOOT_ID}; ${VERSION}`);
  assertStopped(await play(hosts, 'patch.yml'), reason);
  assert.deepEqual(await onBoth(hosts, `${BOOT_ID}; ${VERSION}`), before);
  await checkOrders(hosts);
}

async function refusePatch(hosts: SystemdHosts): Promise<void> {
  await hosts.one.must('crm --wait node standby hatwo');
  await assertNotPatched(hosts, /hatwo is in standby/);
  await hosts.one.must('crm --wait node online hatwo');
  await hosts.one.until('crm status', /Failover: ready/);
}

async function abandonPatch(hosts: SystemdHosts): Promise<void> {
  // The forecast cannot know that another program has taken the application's port.
  await hosts.two.write('/etc/systemd/system/rival.service', RIVAL);
  await hosts.two.must('systemctl enable --now rival');
  const before = await hosts.one.must(`${BOOT_ID}; ${VERSION}`);
  assertStopped(
    await play(hosts, 'patch.yml'),
    /the services run on haone, and hatwo is in standby/,
  );
  assert.equal(await hosts.one.must(`${BOOT_ID}; ${VERSION}`), before);
  await checkOrders(hosts);
  await hosts.two.must('systemctl disable --now rival');
}

async function patch(hosts: SystemdHosts): Promise<void> {
  const before = await onBoth(hosts, BOOT_ID);
  assertChanged(await play(hosts, 'patch.yml'));
  for (const id of await onBoth(hosts, BOOT_ID)) assert.ok(!before.includes(id), 'no reboot');
  assert.deepEqual(await onBoth(hosts, VERSION), ['till\t2\n', 'till\t2\n']);
  await hosts.one.until('crm status', /Failover: ready/);
  await checkOrders(hosts);
  await checkReports(hosts);
}
