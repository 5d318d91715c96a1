/** Determines whether a cluster already uses the requested arbitrator. */
import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { ARBITRATOR_CERTIFICATE_PATH, NO_ARBITRATOR } from '@holdfast/bootstrap';
import { certificateExpiryWarning, pemChainValidUntilMs } from '@holdfast/certificates';
import {
  type ConfArbitrator,
  type CorosyncConf,
  describeConfFault,
  parseCorosyncConf,
  setConfArbitrator,
} from '@holdfast/corosync-conf';
import {
  type Difference,
  settingDifferences,
  type SettingValues,
} from '../../../core/change-report.ts';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';
import { type ClusterHost, onClusterHosts } from '../../../host/cluster-hosts.ts';
import type { OwnCorosyncConf } from '../../../host/corosync-file.ts';
import { readSameConf } from '../../corosync/distribute.ts';
import { comparableHosts } from '../setup/repeat/hosts.ts';
import { isCertificateWithKey } from './certificate.ts';

/** Returns the settings that would change in the local corosync.conf. */
export function arbitratorDifferences(
  own: OwnCorosyncConf,
  arbitrator: ConfArbitrator,
): Result<readonly Difference[], string> {
  const current = optionValues(own.conf);
  if (arbitrator.host === NO_ARBITRATOR) return ok(settingDifferences(current, {}));
  const text = setConfArbitrator(own.text, arbitrator);
  if (!text.ok) return text;
  const next = parseCorosyncConf(text.value, own.path);
  return next.ok
    ? ok(settingDifferences(current, optionValues(next.value)))
    : fail(next.fault.map(describeConfFault).join(' '));
}

function optionValues({ quorum }: CorosyncConf): SettingValues {
  const { net, heuristics } = quorum.device ?? {};
  if (net?.host === undefined) return {};
  return {
    'qnetd-hostname': comparableHosts(net.host),
    'qdevice-port': String(net.port),
    'qdevice-algo': net.algorithm,
    'qdevice-tie-breaker': net.tieBreaker,
    'qdevice-tls': net.tls,
    'qdevice-heuristics': heuristics?.commands.map(({ text }) => text).join(';'),
    'qdevice-heuristics-mode': heuristics?.mode,
  };
}

/** Returns true if every node has the local corosync.conf and a usable certificate, and no reload is outstanding. */
export async function isArbitratorInEffect(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  own: OwnCorosyncConf,
): Promise<boolean> {
  const others = hosts.filter(({ isLocal }) => !isLocal);
  const files = await onClusterHosts(shell, others, (access) => readSameConf(access, own));
  if (files.some(({ answer }) => !answer.ok)) return false;
  const { user } = shell.options;
  const reload = await callDaemonFromShell(shell, 'corosync.reload', { dry: true, user });
  if (!reload.ok || reload.value.changes.some(({ key }) => key.startsWith('quorum.device')))
    return false;
  return own.conf.quorum.device?.net?.tls === 'off' || hasCertificates(shell, hosts, own.conf);
}

async function hasCertificates(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  { totem }: CorosyncConf,
): Promise<boolean> {
  // A reinstalled arbitrator has a new authority, and rejects a certificate that still looks valid.
  const state = await callDaemonFromShell(shell, 'quorum.device', {});
  const device = state.ok ? state.value.device : null;
  if (device?.isConnected === false && device.trouble !== null) return false;
  const path = join(shell.options.root, ARBITRATOR_CERTIFICATE_PATH);
  const files = await onClusterHosts(shell, hosts, (access) => access.readFile(path));
  const [pem = '', ...others] = files.map(({ answer }) =>
    answer.ok ? answer.value?.toString() : '',
  );
  if (!isCertificateWithKey(pem) || others.some((each) => each !== pem)) return false;
  const expiry = { name: path, fix: '', validUntilMs: pemChainValidUntilMs(pem) };
  // toLegacyObject() breaks node:tls if that module has not been loaded yet.
  const [, commonName] = /^CN=(.*)$/m.exec(new X509Certificate(pem).subject) ?? [];
  return (
    commonName?.replace(/\\(.)/g, '$1') === totem.clusterName &&
    certificateExpiryWarning(expiry, shell.io.now()) === undefined
  );
}
