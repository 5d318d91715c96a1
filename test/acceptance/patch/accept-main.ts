/** `npm run accept -- patch`: runs `crm cluster patch` with real apt on a whole shop, and lets its clients judge. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import { cutPower } from '@holdfast/harness/mock-drbd.js';
import {
  imageDirectory,
  KERNEL_WAIT,
  missingKernelHosts,
  missingSystemdHosts,
  type SystemdHost,
} from '@holdfast/harness/systemd-hosts.js';
import { hostOf } from '../../system/hosts/shop/site.ts';
import { runAcceptanceList } from '../program.ts';
import {
  assertTwoMoves,
  patchResult,
  playRow,
  runPatch,
  type Scene,
  untilServed,
} from './scene.ts';
import { PACKAGES, SHOP_TEMPLATE } from './setup/template.ts';
import { EXTRAS_VERSION, offerExtras, offerRebuilt, SETTINGS_PATH } from './updates.ts';

type Failed = Promise<readonly SystemdHost[]>;

const hasOwnKernel = SHOP_TEMPLATE.options.hasOwnKernel === true;
const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';
/** The patch gives a service this long to pass its check. */
const FAILED_CHECK_MS = 20_000;
/** Longer than the wait before an incident is reported. */
const MAIL_MS = 75_000;
const HOLD = 'touch /srv/share/configuring; while [ -e /srv/share/hold ]; do sleep 1; done';

const onBoth = async ({ first, second }: Scene, script: string): Promise<readonly string[]> =>
  Promise.all([first.must(script), second.must(script)]);

async function assertStopped(scene: Scene, versions: readonly string[]): Promise<void> {
  const { hosts, first, second } = scene;
  assert.deepEqual(await onBoth(scene, EXTRAS_VERSION), versions);
  assert.equal((await hostOf(hosts, 'nginx')).name, second.name);
  const { findings } = JSON.parse(await second.must('crm status --json')) as {
    findings: readonly { code: string; node: string | null }[];
  };
  assert.equal(findings.filter(({ code }) => code.startsWith('change-')).length, 1);
  assert.match(await second.must('crm_mon -1'), new RegExp(`${first.name}: standby`));
}

async function assertOneMail({ mail, subjects }: Scene): Promise<void> {
  await eventually('a mail has arrived', () => subjects().length > 0, KERNEL_WAIT);
  await sleep(MAIL_MS);
  assert.equal(subjects().length, 1);
  assert.match(mail(), /crm\s+cluster\s+patch/);
}

async function resume(scene: Scene, version: number): Promise<void> {
  assert.equal((await runPatch(scene, scene.second)).state, 'done');
  assert.deepEqual(await onBoth(scene, EXTRAS_VERSION), Array(2).fill(`${version} installed`));
  await untilServed(scene);
}

async function clean(scene: Scene): Failed {
  const { hosts, first, subjects } = scene;
  const repository = join(imageDirectory(hasOwnKernel ? 'trixie' : undefined), 'repository');
  for (const file of readdirSync(repository).filter((each) =>
    /^(nginx|samba|postgresql-\d+)_/.test(each),
  ))
    await offerRebuilt(hosts, join(repository, file));
  await offerExtras(hosts, 2, 'touch /run/reboot-required');
  const boots = await onBoth(scene, BOOT_ID);
  const { state, nodes } = await runPatch(scene, first);
  assert.equal(state, 'done');
  assert.equal(nodes[0]?.node, first.name);
  for (const id of await onBoth(scene, BOOT_ID)) assert.ok(!boots.includes(id), 'no reboot');
  for (const text of await onBoth(
    scene,
    `dpkg-query --show nginx samba 'postgresql-1?'; cat ${SETTINGS_PATH}`,
  ))
    assert.match(text, /^(\S+\t\S+\+1\n[^]*){3}edited\n$/m);
  await assertTwoMoves(scene);
  await untilServed(scene);
  assert.deepEqual(subjects(), []);
  return [];
}

async function brokenApplication(scene: Scene): Failed {
  await offerExtras(scene.hosts, 2, 'touch /run/shop.broken');
  const { state, failure } = await runPatch(scene, scene.second);
  assert.deepEqual([state, failure?.node], ['stopped', scene.first.name]);
  await assertStopped(scene, ['2 installed', '1 installed']);
  await assertOneMail(scene);
  await assertTwoMoves(scene, FAILED_CHECK_MS);
  return [];
}

async function failedCommand(scene: Scene): Failed {
  await offerExtras(scene.hosts, 2, 'echo the migration has failed; exit 1');
  const { state, failure } = await runPatch(scene, scene.second);
  assert.equal(state, 'stopped');
  assert.match(failure?.output ?? '', /the migration has failed/);
  await assertStopped(scene, ['2 half-configured', '1 installed']);
  await assertOneMail(scene);
  await assertTwoMoves(scene);
  return [];
}

/** Cuts a host's power while dpkg configures a package on the first node, and then lets dpkg continue. */
async function cutPowerUnderDpkg(scene: Scene, host: SystemdHost): Promise<void> {
  const { hosts } = scene;
  writeFileSync(join(hosts.share, 'hold'), '');
  await offerExtras(hosts, 2, HOLD);
  await host.must('systemd-run crm cluster patch --yes');
  await eventually('dpkg runs', () => existsSync(join(hosts.share, 'configuring')), KERNEL_WAIT);
  await cutPower(hosts, host);
  rmSync(join(hosts.share, 'hold'));
}

async function patchedNodeLosesPower(scene: Scene): Failed {
  const { hosts, first, second } = scene;
  await cutPowerUnderDpkg(scene, first);
  assert.match((await patchResult(hosts, [second])).failure?.text ?? '', /command was interrupted/);
  assert.notEqual(await first.must(`${EXTRAS_VERSION}; dpkg --audit`), '2 installed');
  await assertStopped(scene, [await first.must(EXTRAS_VERSION), '1 installed']);
  await resume(scene, 2);
  return [first];
}

/** The first node lacks the latest writes, so it must wait for the second, even when it is online again. */
async function servingNodeLosesPower(scene: Scene): Failed {
  const { hosts, first, second } = scene;
  second.holdBoot();
  await cutPowerUnderDpkg(scene, second);
  assert.match((await patchResult(hosts, [first])).failure?.text ?? '', /was lost/);
  await sleep(30_000);
  await second.powerOn();
  await untilServed(scene);
  await resume(scene, 2);
  return [second];
}

const needs = hasOwnKernel ? missingKernelHosts(PACKAGES) : missingSystemdHosts(PACKAGES);
const rows = Object.entries({
  'a clean patch with reboots': clean,
  'an update breaks the application': brokenApplication,
  'the command fails': failedCommand,
  'the patched node loses power under dpkg': patchedNodeLosesPower,
  'the serving node loses power, and returns later': servingNodeLosesPower,
}).map(([name, act], index) => ({
  number: index + 1,
  name,
  ...(needs === false ? { run: () => playRow(name, act) } : { needs }),
}));

await runAcceptanceList({ name: 'patch', rows, count: rows.length, needsMax: 0, atOnce: 1 });
