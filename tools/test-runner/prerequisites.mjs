// The prerequisites of steps. Each function returns the reason why a step cannot run on this host, or a false value.
import { existsSync } from 'node:fs';
import { missing } from '../../packages/base/dist-test/needs.js';
import { PACKAGES } from '../../test/dist-test/acceptance/debian-services/services.js';
import { missingReleaseTools } from '../../test/dist-test/acceptance/packages/signing-keys.js';
import { missingPacketFilter } from '../../test/harness/dist/namespaces.js';
import { missingSystemdHosts } from '../../test/harness/dist/systemd-hosts.js';

export { missingKernelHosts as kernels } from '../../test/harness/dist/systemd-hosts.js';
export { missingEngines as engines } from '../../test/harness/dist/engines.js';
export { missingKubernetesHosts as kubernetes } from '../../test/harness/dist/kubernetes-hosts.js';

/** @typedef {() => string | false | undefined} Prerequisite */

export const nothing = () => false;
export const root = () => missing({ root: true });
export const peers = () =>
  missing({ root: true, packages: ['corosync', 'pacemaker-cli-utils'] }) || missingPacketFilter();
export const peersAndCases = () => peers() || missing({ cases: ['pacemaker'] });
export const newestPostgres = () => peers() || missing({ packages: ['postgresql-newest'] });
export const hosts =
  (...packages) =>
  () =>
    missingSystemdHosts(packages);
export const debian13 = () => missingSystemdHosts(['postgresql'], 'trixie');
export const debianServices = () => missingSystemdHosts(PACKAGES, 'trixie');
export const rpm = () =>
  missing({ packages: ['rpm', 'rpmlint'] }) || missingSystemdHosts(['dnf', 'zypper', 'firewalld']);
export const release = () => missingReleaseTools() || missingSystemdHosts();
export const arm64 = () =>
  missing({ packages: ['rpm'] }) || missingSystemdHosts(['rpm', 'qemu-user']);
export const ansible = () =>
  missingSystemdHosts(['python3-apt', 'postgresql']) ||
  (!existsSync('/usr/bin/ansible-playbook') && 'needs Debian packages: ansible-core');
