/** Offers updates to the hosts in an APT repository on their shared directory. */
import { shellLine } from '@holdfast/base';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

const REPOSITORY = '/run/site/share/updates';
const BUILD = `set -e; mkdir -p ${REPOSITORY}; cd ${REPOSITORY}; work=$(mktemp -d -p /run/site); chmod 755 $work`;
const PUBLISH = `dpkg-deb -Znone --build $work . >/dev/null; rm -rf $work; apt-ftparchive packages . >Packages`;

export const SETTINGS_PATH = '/etc/extras.conf';
export const EXTRAS_VERSION =
  "dpkg-query --show --showformat '${Version} ${db:Status-Status}' extras";

/** Offers a version of the package `extras`, which has a configuration file, and runs `postinst` when it is configured. */
export async function offerExtras(
  { client }: SystemdHosts,
  version: number,
  postinst = '',
): Promise<void> {
  await client.must(
    String.raw`${BUILD}; mkdir $work/DEBIAN $work/etc
    printf 'Package: extras\nVersion: ${version}\nArchitecture: all\nMaintainer: root\nDescription: test\n' >$work/DEBIAN/control
    echo ${SETTINGS_PATH} >$work/DEBIAN/conffiles; echo ${version} >$work${SETTINGS_PATH}
    install -m 755 <(cat) $work/DEBIAN/postinst
    ${PUBLISH}`,
    `#!/bin/sh -e\n${postinst}\n`,
  );
}

/** Offers a real package again with a higher version. `edit` may change its files in the current directory. */
export async function offerRebuilt(
  { client }: SystemdHosts,
  file: string,
  edit = ':',
): Promise<void> {
  await client.must(`${BUILD}; ${shellLine('dpkg-deb', '--raw-extract', file)} $work
    sed -i '/^Version: /s/$/+1/' $work/DEBIAN/control; (cd $work; ${edit})
    ${PUBLISH}`);
}

/** Installs version 1 of `extras` on both nodes, and edits its configuration file, about which dpkg would later ask. */
export async function installExtras(hosts: SystemdHosts): Promise<void> {
  await offerExtras(hosts, 1);
  await hosts.pair.each((host) =>
    host.must(`echo 'deb [trusted=yes] copy:/srv/share/updates ./' >/etc/apt/sources.list.d/updates.list
      dpkg -i /srv/share/updates/extras_1_all.deb; echo edited >${SETTINGS_PATH}; sync`),
  );
}
