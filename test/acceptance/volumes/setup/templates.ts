/** The prepared pairs that the tests on real DRBD share. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { TILL_MAIN } from '@holdfast/demo';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import {
  formPair,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import type { Template } from '../../host-pool.ts';

const SOURCES = join(CHECKOUT, 'test/acceptance/volumes/setup');

export const TILL_ADDRESS = '10.78.0.100';
export const TILL_DIRECTORY = '/srv/shop';
/** The first disk of lab-disk.sh. */
export const FAULTY_DISK = '/dev/mapper/disk0';
/** An ext4 filesystem of less than 32 MiB has a journal that is too small for online growth. */
export const FAULTY_DISK_MIB = 40;
export const SETUP_TILL = `crm setup service --disk ${FAULTY_DISK} --mount ${TILL_DIRECTORY} --address ${TILL_ADDRESS} --yes`;

export async function installTill({ share }: SystemdHosts, host: SystemdHost): Promise<void> {
  for (const name of ['host.sh', 'lab-disk.sh'])
    copyFileSync(join(SOURCES, name), join(share, name));
  copyFileSync(TILL_MAIN, join(share, 'till.mjs'));
  await host.must(`sh /srv/share/host.sh ${FAULTY_DISK_MIB}`);
}

export async function shutDown(hosts: SystemdHosts): Promise<void> {
  await hosts.one.must('crm --force cluster stop --all');
  await hosts.each((host) => host.shutDown());
}

/** A cluster without resources. The till is installed. */
export const EMPTY_PAIR: Template = {
  key: 'volumes-empty',
  sources: SOURCES,
  // etcd preallocates two log files of 64 MB each.
  options: { hasOwnKernel: true, hasClientNetwork: true, diskMiB: 512 },
  prepare: async (hosts) => {
    for (const host of hosts.all) await installTill(hosts, host);
    await formPair(hosts);
    await hosts.one.authorizeOn(hosts.two);
    await shutDown(hosts);
  },
  restore: untilPairOnline,
};

/** The till on a volume, as `crm setup service` creates it. */
export const TILL_PAIR: Template = {
  key: 'volumes-till',
  sources: SOURCES,
  options: EMPTY_PAIR.options,
  base: EMPTY_PAIR,
  prepare: async (hosts) => {
    await untilPairOnline(hosts);
    await hosts.one.must(`${SETUP_TILL} --data new --service till.service`);
    await shutDown(hosts);
  },
  restore: untilPairOnline,
};
