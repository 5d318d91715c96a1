import t from 'tap';
import {
  distributionFamily,
  distributionOf,
  fenceAgentInstallAdvice,
  installAdvice,
  localeAdvice,
  postgresInstallAdvice,
} from '#src/values/distribution.js';

void t.test('the family comes from ID and ID_LIKE', (t) => {
  const rows = [
    ['ID=debian', 'debian'],
    ['ID=linuxmint\nID_LIKE=ubuntu', 'debian'],
    ['ID="rocky"\nID_LIKE="rhel centos fedora"', 'redhat'],
    ["\uFEFFID='rhel'\r\n", 'redhat'],
    ['ID="sles_sap"', 'suse'],
    ['ID="opensuse-leap"', 'suse'],
    ['#ID=debian\nVARIANT_ID=fedora\nID=arch # not debian', 'other'],
    ['', 'other'],
  ] as const;
  for (const [text, family] of rows)
    t.equal(distributionFamily(text), family, JSON.stringify(text));
  t.end();
});

void t.test("advice names the distribution's own tools and packages", (t) => {
  t.equal(installAdvice('debian', 'etcd'), 'run apt install etcd-server');
  t.equal(installAdvice('redhat', 'etcd'), 'install it');
  t.equal(installAdvice('other', 'drbd'), 'install it');
  t.equal(postgresInstallAdvice('debian', '16', undefined), 'run apt install postgresql-16');
  t.equal(postgresInstallAdvice('suse', '16', undefined), 'run zypper install postgresql16-server');
  t.match(
    postgresInstallAdvice('redhat', '16', '/usr/pgsql-16/bin'),
    'dnf install postgresql16-server',
  );
  t.match(postgresInstallAdvice('redhat', '16', '/usr/bin'), 'stream postgresql:16');
  t.equal(localeAdvice('redhat', 'de_DE.UTF-8'), 'run dnf install glibc-langpack-de');
  t.end();
});

void t.test('Ubuntu and Debian 12 have packages of their own', (t) => {
  for (const [text, distribution] of [
    ['ID=debian\nVERSION_ID="12"', 'debian-12'],
    ['ID=linuxmint\nID_LIKE=debian\nVERSION_ID="6"\nDEBIAN_CODENAME=bookworm', 'debian-12'],
    ['ID=debian\nVERSION_ID="13"', 'debian'],
    ['ID=debian\nVERSION_CODENAME=forky', 'debian'],
    ['ID=ubuntu\nID_LIKE=debian\nVERSION_ID="26.04"', 'ubuntu'],
    ['ID=pop\nID_LIKE="ubuntu debian"', 'ubuntu'],
    ['ID=rhel\nVERSION_ID="10.0"', 'redhat'],
  ] as const)
    t.equal(distributionOf(text), distribution, JSON.stringify(text));
  t.match(installAdvice('ubuntu', 'virtualDomain'), /install resource-agents-extra /);
  t.equal(installAdvice('ubuntu', 'docker'), 'run apt install docker.io');
  t.equal(installAdvice('ubuntu', 'drbd'), 'run apt install drbd-utils');
  t.equal(fenceAgentInstallAdvice('debian-12', 'fence_pve'), 'run apt install fence-agents');
  t.equal(fenceAgentInstallAdvice('debian', 'fence_pve'), 'run apt install fence-agents-pve');
  t.end();
});
