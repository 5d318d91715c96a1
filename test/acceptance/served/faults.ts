/** The faults. Nothing repairs a fault of one host, except that a reboot clears those of processes and disk controllers. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { type Application, ERRORING_FILE } from './applications.ts';
import type { Roles } from './pair.ts';

/** Long enough that the heartbeat must report the outage. */
const SITE_FAULT_MS = 100_000;
const LOAD_SECONDS = 20 * 60;

export type Scene = Roles & { readonly hosts: SystemdHosts; readonly application: Application };

export type Fault = {
  readonly name: string;
  readonly inject: (scene: Scene) => Promise<unknown>;
  /** The application must neither restart nor move, and no node may be fenced. */
  readonly forbidsRecovery?: boolean;
  /** Every heartbeat must be ok. */
  readonly forbidsAlarm?: boolean;
  /** The fault lasts and rules out a failover, so a heartbeat must report it with this text. */
  readonly alarm?: RegExp | undefined;
  /** No host can send a heartbeat. */
  readonly isSilent?: boolean;
};

type HostFault = (host: SystemdHost, scene: Scene) => Promise<unknown>;

const HOST_FAULTS: Readonly<Record<string, HostFault>> = {
  'power loss': (host) => {
    host.holdBoot();
    return host.powerOff();
  },
  hang: (host) => host.hang(),
  reboot: (host) => host.reboot(),
  'client cable': (host) => host.setClientLink('down'),
  'ring cable': (host) => host.cut(),
  'frozen application': (host, scene) => signalRepeatedly(host, scene, 'STOP'),
  'crashing application': (host, scene) => signalRepeatedly(host, scene, 'KILL'),
  'erroring application': async (host, scene) => {
    await host.write(ERRORING_FILE, '');
    await activate(host, scene);
  },
  'full data disk': (host, { application }) =>
    host.must(`! cat /dev/zero >${application.dataDirectory}/filler`),
  'read-only data disk': (host, { application }) =>
    host.must(`mount -o remount,abort ${application.dataDirectory} || true
      ! touch ${application.dataDirectory}/probe`),
  'hung data disk': (host) => host.hangDataDisk(),
};

/** A restart on the same host does not help. */
async function signalRepeatedly(host: SystemdHost, scene: Scene, signal: string): Promise<void> {
  const loop = `while :; do systemctl kill -s ${signal} ${scene.application.unit}; sleep 3; done`;
  await host.must(`systemd-run sh -c '${loop}'`);
  await activate(host, scene);
}

/** A fault of the standby's application has no effect until an administrator moves the service there. */
async function activate(host: SystemdHost, { active }: Scene): Promise<void> {
  if (host === active) return;
  await active.must(`crm --force --wait node standby ${active.name} || true
    crm node online ${active.name}`);
}

const SITE_FAULTS: readonly Fault[] = [
  {
    name: "reboot of the clients' switch",
    forbidsRecovery: true,
    inject: async ({ hosts, active, standby }) => {
      await hosts.each((host) => host.setClientLink('down'));
      await sleep(SITE_FAULT_MS);
      await standby.setClientLink('up');
      await sleep(3000);
      await active.setClientLink('up');
    },
  },
  {
    name: "reboot of the ring's switch",
    isSilent: true,
    inject: async ({ hosts }) => {
      await hosts.each((host) => host.cut());
      await sleep(SITE_FAULT_MS);
      await hosts.each((host) => host.mend());
    },
  },
  {
    name: 'blackout',
    isSilent: true,
    inject: async ({ hosts }) => {
      await hosts.each((host) => host.powerOff());
      await hosts.each((host) => host.powerOn());
    },
  },
  {
    name: 'application erroring on both nodes for a while',
    inject: async ({ hosts }) => {
      await hosts.each((host) => host.write(ERRORING_FILE, ''));
      await sleep(3 * SITE_FAULT_MS);
      await hosts.each((host) => host.must(`rm ${ERRORING_FILE}`));
    },
  },
];

export const HEAVY_LOAD: Fault = {
  name: `${LOAD_SECONDS / 60} minutes of CPU and disk load`,
  forbidsRecovery: true,
  forbidsAlarm: true,
  inject: ({ hosts, application }) =>
    hosts.each((host) =>
      host.must(`for core in $(seq $(nproc)); do timeout ${LOAD_SECONDS} sha256sum /dev/zero & done
        while [ $SECONDS -lt ${LOAD_SECONDS} ]; do
          dd if=/dev/zero of=${application.dataDirectory}/load bs=1M count=64 conv=fsync status=none
        done`),
    ),
};

export function faultsOf({ database }: Application): readonly Fault[] {
  const hostFaults: Readonly<Record<string, HostFault>> = {
    ...HOST_FAULTS,
    ...(database !== undefined && {
      'frozen database': (host) => host.must(`pkill -STOP -x ${database}`),
      'crashed database': (host) => host.must(`pkill -KILL -x ${database}`),
    }),
  };
  const alarms: Readonly<Record<string, RegExp>> = {
    'power loss': /offline/,
    'client cable': /standby-link-down/,
    ...(database !== undefined && { 'full data disk': /warning/ }),
  };
  const onEitherNode = Object.entries(hostFaults).flatMap(([name, inject]) =>
    (['active', 'standby'] as const).map((role) => ({
      name: `${name}, ${role} node`,
      alarm: alarms[name],
      inject: (scene: Scene) => inject(scene[role], scene),
    })),
  );
  return [...onEitherNode, ...SITE_FAULTS];
}
