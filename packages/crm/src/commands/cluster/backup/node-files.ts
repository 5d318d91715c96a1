/** Selects and collects the files of one node for a backup. */
import { dirname, isAbsolute, normalize, relative } from 'node:path';
import {
  environmentFiles,
  fail,
  type Result,
  SSH_TRUST_DIRECTORY,
  systemdUnitName,
} from '@holdfast/base';
import { everyElement, type XmlElement } from '@holdfast/cib';
import { readComposeSettings } from '@holdfast/compose';
import type { CorosyncConf } from '@holdfast/corosync-conf';
import { nvpairValues } from '@holdfast/crm-language';
import { type ClusterHostAccess, THIS_HOST } from '../../../host/cluster-hosts.ts';
import { clusterKeyPath } from '../../../host/cluster-key.ts';
import { PACEMAKER_SECRETS } from '../../../host/secret-files.ts';
import { directoryOf } from '../../../workloads/compose/host.ts';
import { K3S_SERVER, SHARED_KEYS } from '../../../workloads/kubernetes/files.ts';
import { readWebSettings, webPaths } from '@holdfast/web-settings';
import { fetchCibConfiguration } from '../../../core/cib/change.ts';
import type { CrmShell } from '../../../core/shell.ts';
import { readOwnCorosyncConf } from '../../../host/corosync-file.ts';
import { type CommandResult, outputOfCommand } from '../../../host/member-command.ts';

/** Paths relative to the root directory. A path that does not exist on a node is skipped. */
export type BackupPaths = {
  readonly always: readonly string[];
  /** Paths that are saved only if they do not belong to an installed package. */
  readonly unlessPackaged: readonly string[];
};

const STANDARD_PATHS = [
  'etc/holdfast',
  'etc/corosync',
  webPaths('').directory,
  ...environmentFiles('holdfast'),
  'etc/systemd/system/holdfast.service.d',
  'etc/systemd/system/holdfast-resources.service.d',
  PACEMAKER_SECRETS,
];

const DRBD_PATHS = ['etc/drbd.conf', 'etc/drbd.d'];
/** The configuration that the recipes write, by agent. */
const AGENT_CONFIGURATION: ReadonlyMap<string | undefined, readonly string[]> = new Map([
  ['volume', DRBD_PATHS],
  ['drbd', DRBD_PATHS],
  ['postgres', ['etc/postgresql', 'etc/systemd/system/postgresql.service.d']],
  // k3s keeps its keys in the datastore, encrypted with the token.
  ['kubernetes', [...SHARED_KEYS.kubeadm, `${K3S_SERVER}/token`].map((path) => path.slice(1))],
]);

/** Parameters of fence agents whose value is a file that the agent needs. */
const FILE_PARAMETERS = /^(passw(or)?d_script|snmp_priv_passwd_script|identity_file)$/;

export function selectBackupPaths(
  root: string,
  conf: CorosyncConf,
  cib: XmlElement,
  further: readonly string[] = [],
): BackupPaths {
  const key = clusterKeyPath(conf);
  const elements = [...everyElement(cib)];
  const primitives = elements.filter(({ name }) => name === 'primitive' || name === 'template');
  const referenced = elements.flatMap(({ name, attributes }) => {
    if (name === 'alert') return attributes['path'] ?? [];
    return name === 'nvpair' && FILE_PARAMETERS.test(attributes['name'] ?? '')
      ? (attributes['value'] ?? [])
      : [];
  });
  const inRoot = (paths: readonly string[]): readonly string[] => [
    ...new Set(paths.map(normalize).filter((path) => !/^(\.\.?(\/|$)|\/)/.test(path))),
  ];
  return {
    always: inRoot([
      ...STANDARD_PATHS,
      ...[key ?? [], further].flat().map((path) => relative(root, path)),
      ...primitives.flatMap(({ attributes }) => AGENT_CONFIGURATION.get(attributes['type']) ?? []),
      ...primitives.flatMap(composePaths),
    ]),
    unlessPackaged: inRoot([
      ...primitives.flatMap(agentPaths),
      ...referenced.filter((path) => isAbsolute(path)).map((path) => path.slice(1)),
    ]),
  };
}

/** The other files of a project can exceed the size of an archive. */
function composePaths(primitive: XmlElement): readonly string[] {
  if (primitive.attributes['type'] !== 'compose') return [];
  const settings = readComposeSettings(nvpairValues(primitive, 'instance_attributes'));
  return [...settings.files, `${directoryOf(settings)}/.env`]
    .filter((path) => isAbsolute(path))
    .map((path) => path.slice(1));
}

function agentPaths({ attributes }: XmlElement): readonly string[] {
  const { class: standard, provider = '', type = '' } = attributes;
  const unit = systemdUnitName(type);
  const ocf = `usr/lib/ocf/resource.d/${provider}/${type}`;
  const template = unit.replace(/@.*[.]/, '@.');
  const units = [unit, template].flatMap((name) => [
    `etc/systemd/system/${name}`,
    `etc/systemd/system/${name}.d`,
  ]);
  const paths: Readonly<Record<string, readonly string[]>> = {
    // The directory of a custom provider may also contain the libraries of its agents.
    ocf: [dirname(ocf), ocf],
    stonith: [`usr/sbin/${type}`],
    lsb: [`etc/init.d/${type}`],
    systemd: units,
    service: [`etc/init.d/${type}`, ...units],
  };
  return type === '' ? [] : (paths[standard ?? ''] ?? []);
}

/**
 * Writes a tar file to standard output. The arguments are the root directory, the paths to save, `--`, and the paths
 * to save unless a package owns them. Links are followed, because their targets would be missing on a new host.
 * Parent directories are included, because their modes may be what protects a file.
 */
const COLLECT = `cd "\${1:-\${HOLDFAST_ROOT:-/}}" || exit; shift
packaged() {
  [ "$PWD" = / ] && { dpkg -S "/$1" || dpkg -S "/\${1#usr/}" || rpm -qf "/$1"; } >/dev/null 2>&1
}
check=false
for path do
  if [ "$path" = -- ]; then check=true
  elif [ -e "$path" ] && ! { $check && packaged "$path"; }; then
    find -L "./$path" -path ./${SSH_TRUST_DIRECTORY} -prune -o '(' -type f -o -type d ')' -print0
    while path=$(dirname -- "$path"); [ "$path" != . ]; do printf './%s\\0' "$path"; done
  fi
done | sort -zu | tar -c -f - --dereference --hard-dereference --no-recursion --null -T -`;

/** Returns the node's files as a tar file. `root` is empty for another host, which uses its own root directory. */
export function collectNodeFiles(
  access: ClusterHostAccess,
  root: string,
  { always, unlessPackaged }: BackupPaths,
): Promise<CommandResult> {
  return access.run(['sh', '-c', COLLECT, 'sh', root, ...always, '--', ...unlessPackaged]);
}

/** Includes a certificate that the administrator has given to the dashboard. */
export async function collectOwnNodeFiles(shell: CrmShell): Promise<Result<Buffer, string>> {
  const { root } = shell.options;
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return own;
  const read = await fetchCibConfiguration(shell);
  if (!read.ok) return fail(read.fault.message);
  const web = await readWebSettings(root);
  const tls = web.ok ? web.value.tls : undefined;
  const further = tls ? [tls.certificate, tls.key] : [];
  const paths = selectBackupPaths(root, own.value.conf, read.value.cib, further);
  return outputOfCommand(await collectNodeFiles(THIS_HOST, root, paths));
}
