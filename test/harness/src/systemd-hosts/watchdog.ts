/** Gives a host an emulated watchdog device. The hosts have no access to the watchdog of this machine. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SystemdHost } from './host.ts';
import { SCRIPTS } from './layers.ts';

const PROGRAM = '/usr/local/lib/watchdog.py';

const UNIT = `[Unit]
Before=holdfast.service
[Service]
Type=forking
ExecStart=/usr/bin/python3 ${PROGRAM}
[Install]
WantedBy=multi-user.target
`;

const WDCTL = `#!/bin/sh
[ "$1" != --settimeout ] || echo "$2" >/run/watchdog-timeout
printf 'Identity: emulated\\nTimeout: %s seconds\\nMAGICCLOSE\\n' "$(cat /run/watchdog-timeout)"
`;

export async function installWatchdog(host: SystemdHost): Promise<void> {
  await host.write(PROGRAM, readFileSync(join(SCRIPTS, 'watchdog.py'), 'utf8'));
  await host.write('/usr/bin/wdctl', WDCTL, 0o755);
  await host.write('/etc/systemd/system/emulated-watchdog.service', UNIT);
  await host.must('systemctl enable --now emulated-watchdog');
}
