/** Entry point of `npm run accept -- guide`, which follows docs/guide on hosts with systemd. */
import { errorMessage } from '@holdfast/base';
import {
  type HostsOptions,
  installWatchdog,
  missingSystemdHosts,
  missingVariantHosts,
  type SystemdHosts,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { startPacemakerPair } from './pacemaker.ts';
import { GuideReader } from './reader.ts';
import { startMockPushgateway } from './scenes.ts';

type Walk = (reader: GuideReader, hosts: SystemdHosts) => Promise<void>;

const withPdu: Walk = async (reader, { one, two }) => {
  await one.must('cp /srv/holdfast/*.deb .');
  await Promise.all([reader.follow('install'), two.install('/srv/holdfast/*.deb')]);
  await two.authorizeOn(one);
  await reader.follow('fencing', 'With a PDU');
  await reader.follow('fencing', 'Check the result');
  await reader.follow('service');
};

const withBmcs: Walk = async (reader, { one, two, three }) => {
  await Promise.all([installWatchdog(one), installWatchdog(two), startMockPushgateway(three)]);
  await two.authorizeOn(one);
  await reader.follow('fencing', 'With BMCs and an arbitrator');
  await reader.follow('fencing', 'Check the result');
  for (const page of ['postgres', 'rehearse', 'monitor', 'sites', 'troubleshoot', 'maintenance'])
    await reader.follow(page);
  await one.until('sleep 1; crm status', /Failover: ready/);
  await reader.follow('replace', 'Replace a node');
};

const fromPacemaker: Walk = async (reader, hosts) => {
  await startPacemakerPair(hosts);
  await hosts.each((host) => host.install('/srv/holdfast/*.deb'));
  await hosts.one.authorizeOn(hosts.two);
  await reader.follow('migrate');
};

function run(options: HostsOptions, walk: Walk): Promise<void> {
  return withHosts(options, async (hosts) => {
    const reader = new GuideReader(hosts);
    await walk(reader, hosts).catch((cause: unknown) =>
      reader.mismatches.push(errorMessage(cause)),
    );
    if (reader.mismatches.length > 0) throw new Error(reader.mismatches.join('\n'));
  });
}

const WALKS = [
  ['the installation, a pair with a PDU, and a service', { isInstalled: false }, withPdu],
  ['BMCs and an arbitrator, from the setup to the replacement of a node', { count: 3 }, withBmcs],
  ['the migration from Pacemaker, and back', { isInstalled: false }, fromPacemaker],
] as const;

/** Debian 13 has no Pacemaker 2 to migrate from, so a variant host runs only the other walks. */
function rowsFor(variantHost?: string): readonly Row[] {
  const packages = ['nginx', 'postgresql'];
  const needs =
    variantHost === undefined
      ? missingSystemdHosts([...packages, 'crmsh'])
      : missingVariantHosts(packages);
  const walks = WALKS.filter(([, , walk]) => variantHost === undefined || walk !== fromPacemaker);
  return walks.map(([name, options, walk], index): Row => {
    const row = { number: index + 1, name };
    if (needs !== false) return { ...row, needs };
    return { ...row, run: () => run({ ...options, variantHost }, walk) };
  });
}

await runAcceptanceList({
  name: 'guide',
  rows: rowsFor(),
  count: WALKS.length,
  needsMax: 0,
  atOnce: 1,
  option: {
    name: '--variant',
    kind: { oneOf: ['haone', 'hatwo'] },
    help: '  --variant HOST run rows 1 and 2 on Debian 13, with rust-coreutils, sudo-rs and systemd-networkd on haone or hatwo\n',
    select: rowsFor,
  },
});
