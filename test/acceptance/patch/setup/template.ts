/** The whole shop, with a till on a second volume. The third host is the client of the share. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  installMockDrbd,
  restoreMockDrbd,
  SECOND_MOCK_DISK,
  shutDownWithMockDrbd,
} from '@holdfast/harness/mock-drbd.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { type SystemdHosts, wantsOwnKernels } from '@holdfast/harness/systemd-hosts.js';
import {
  hostOf,
  installSoftware,
  LIVE,
  PSQL,
  SERVERS,
  setUpShop,
} from '../../../system/hosts/shop/site.ts';
import type { Template } from '../../host-pool.ts';

const SOURCES = join(CHECKOUT, 'test/acceptance/patch/setup');

const SELF_SIGN = `mkdir -p ${LIVE}
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=shop.example -keyout ${LIVE}/privkey.pem -out ${LIVE}/fullchain.pem`;

export const PACKAGES = [...SERVERS, 'smbclient'];
export const TILL = '10.78.0.112';

export const SHOP_TEMPLATE: Template = {
  key: 'patch',
  sources: SOURCES,
  options: { count: 3, hasOwnKernel: wantsOwnKernels(true), diskMiB: 128 },
  prepare,
  restore: (hosts, snapshot) => restoreMockDrbd(hosts.pair, snapshot, 2),
};

async function prepare(hosts: SystemdHosts): Promise<void> {
  const { one, two, three, pair } = hosts;
  await installMockDrbd(pair, 2);
  await Promise.all([pair.each((host) => installSoftware(host)), three.install('smbclient')]);
  await setUpShop(hosts, SELF_SIGN);
  await pair.each(async (host) => {
    await host.write('/opt/till.py', readFileSync(join(SOURCES, 'till.py'), 'utf8'), 0o755);
    await host.write('/etc/systemd/system/till.service', '[Service]\nExecStart=/opt/till.py\n');
    // Otherwise Samba acknowledges writes that a single server would also lose with its power.
    await host.must("echo 'sync always = yes' >>/etc/samba/smb.conf");
  });
  await one.must(`crm setup service --service till.service --address ${TILL} --check http://${TILL}:8090/ --disk ${SECOND_MOCK_DISK} --mount /srv/till --data new --yes
    ${PSQL} -c 'create table sales (n int)'`);
  await (await hostOf(hosts, 'smbd')).must('smbpasswd -s -a anna', 'cake\ncake\n');
  await two.until('sleep 2; crm status', /Failover: ready/);
  await one.must('crm --force cluster stop --all');
  await pair.each((host) => host.must('systemctl disable --now ssh'));
  await Promise.all([three.shutDown(), shutDownWithMockDrbd(pair)]);
}
