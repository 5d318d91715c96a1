/** Helpers for tests that run units as resources on hosts with real systemd. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

/** File contents by path, relative to /etc/systemd/system. */
export type UnitFiles = Readonly<Record<string, string>>;

export const SLEEP = 'ExecStart=/bin/sleep infinity';

/** Each service appends its starts and stops to this file, which all hosts share. */
export const EVENTS = '/srv/share/events';

export function service(settings = SLEEP, unitSection = ''): string {
  const log = (event: string): string => `/bin/sh -c 'echo %n ${event} %H >>${EVENTS}'`;
  return `[Unit]\n${unitSection}\n[Service]\nExecStartPre=${log('start')}\nExecStopPost=${log('stop')}\n${settings}`;
}

export async function installUnits(hosts: SystemdHosts, files: UnitFiles): Promise<void> {
  const writes = Object.entries(files).map(
    ([path, text]) =>
      `install -D -m 644 /dev/stdin '/etc/systemd/system/${path}' <<'END'\n${text}\nEND\n`,
  );
  await hosts.each((host) => host.must(`${writes.join('')}systemctl daemon-reload`));
}

/** Commits the lines, waits for the cluster to settle, and returns the shell's messages. */
export async function configure(host: SystemdHost, ...lines: readonly string[]): Promise<string> {
  return host.must('crm --wait configure 2>&1', [...lines, 'commit', ''].join('\n'));
}

/** Returns a command that prints one property of each unit. */
export function show(name: string, units: readonly string[]): string {
  return `systemctl show --value --property=${name} -- '${units.join("' '")}'`;
}

export async function property(
  host: SystemdHost,
  name: string,
  ...units: readonly string[]
): Promise<readonly string[]> {
  return (await host.must(show(name, units))).split('\n').filter((line) => line !== '');
}

export async function untilActive(host: SystemdHost, ...units: readonly string[]): Promise<void> {
  await host.until(show('ActiveState', units), /^(active\s+)+$/);
}

export async function untilIdle(host: SystemdHost): Promise<void> {
  await host.must('crm_resource --wait --timeout 180s');
}

/** Returns the starts of services that were still running on another host. */
export async function overlaps(host: SystemdHost): Promise<readonly string[]> {
  const owners = new Map<string, string>();
  return (await host.read(EVENTS)).split('\n').filter((line) => {
    const [unit = '', event, node = ''] = line.split(' ');
    const owner = owners.get(unit) ?? node;
    if (event === 'start') owners.set(unit, node);
    else owners.delete(unit);
    return event === 'start' && owner !== node;
  });
}
