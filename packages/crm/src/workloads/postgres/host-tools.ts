/** Keeps Debian's tools working for a server that the cluster runs. */
import type { PostgresHost, PostgresInstance } from './instances.ts';
import type { HostStep } from '../common/plan.ts';

export const RELOAD_SYSTEMD = '[ ! -d /run/systemd/system ] || systemctl daemon-reload';

/** Returns a path that Debian's logrotate configuration covers, and that pg_lsclusters shows for its own clusters. */
export function rotatedLogFile(name: string, { debianCluster }: PostgresInstance): string {
  const base =
    debianCluster === '' ? `holdfast-${name}` : `postgresql-${debianCluster.replace('/', '-')}`;
  return `/var/log/postgresql/${base}.log`;
}

/** Makes `systemctl reload postgresql` reach the server, which has no active unit of its own. */
export function reloadSteps(
  { node, hasDebianTools }: PostgresHost,
  {
    name,
    binaries,
    directory,
  }: { readonly name: string; readonly binaries: string; readonly directory: string },
): readonly HostStep[] {
  if (!hasDebianTools) return [];
  const quote = (path: string): string => JSON.stringify(path).replace(/[%$]/g, '$&$&');
  const content = `# The cluster runs this server. The reload has no effect while it is stopped.
[Service]
ExecReload=-runuser -u postgres -- ${quote(`${binaries}/pg_ctl`)} reload -D ${quote(directory)}
`;
  return [
    { kind: 'file', node, path: reloadDropIn(name), content },
    { kind: 'commands', node, title: 'reload systemd', commands: [RELOAD_SYSTEMD], undo: [] },
  ];
}

export function reloadDropIn(name: string): string {
  return `/etc/systemd/system/postgresql.service.d/holdfast-${name}.conf`;
}
