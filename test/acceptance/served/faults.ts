/** The faults. Nothing repairs a fault of one host, except that a reboot clears those of processes and disk controllers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import { crashHost, cutPower } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { RECOVERY_WAIT } from './client.ts';
import type { Roles } from './roles.ts';
import { type Application, ERRORING_FILE, type Signal } from './setup/application.ts';

/** Long enough that the heartbeat must report the outage. */
const SITE_FAULT_MS = 100_000;
const LOAD_SECONDS = 20 * 60;

export type Scene = Roles & { readonly hosts: SystemdHosts; readonly application: Application };

export type Fault = {
  readonly name: string;
  readonly inject: (scene: Scene) => Promise<unknown>;
  /** Makes further assertions when the client is served again. */
  readonly verify?: (scene: Scene) => Promise<void>;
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
  'power loss': (host, scene) => {
    host.holdBoot();
    return losePower(host, scene);
  },
  hang: (host, { hosts, application }) =>
    application.storage.kind === 'volume' ? crashHost(hosts, host) : host.hang(),
  reboot: (host) => host.reboot(),
  'client cable': (host) => host.setClientLink('down'),
  'ring cable': (host) => host.cut(),
  'frozen application': (host, scene) => signalRepeatedly(host, scene, 'STOP'),
  'crashing application': (host, scene) => signalRepeatedly(host, scene, 'KILL'),
  'erroring application': async (host, scene) => {
    await host.write(ERRORING_FILE, '');
    await activate(host, scene);
  },
};

function losePower(host: SystemdHost, { hosts, application }: Scene): Promise<void> {
  return application.storage.kind === 'volume' ? cutPower(hosts, host) : host.powerOff();
}

/** The disks are in memory, and blocks that are only allocated use none. */
function fill(host: SystemdHost, directory: string): Promise<string> {
  return host.must(`fallocate -l 2G ${directory}/filler || true
    ! cat /dev/zero >${directory}/filler-rest`);
}

function abort(host: SystemdHost, directory: string): Promise<string> {
  return host.must(`mount -o remount,abort ${directory} || true
    ! touch ${directory}/probe`);
}

/** A restart on the same host does not help. */
async function signalRepeatedly(host: SystemdHost, scene: Scene, signal: Signal): Promise<void> {
  const loop = `while :; do ${scene.application.signalCommand(signal)}; sleep 3; done`;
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
    inject: async (scene) => {
      await scene.hosts.each((host) => losePower(host, scene));
      await scene.hosts.each((host) => host.powerOn());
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
  inject: ({ hosts }) =>
    hosts.each((host) =>
      host.must(`for core in $(seq $(nproc)); do timeout ${LOAD_SECONDS} sha256sum /dev/zero & done
        while [ $SECONDS -lt ${LOAD_SECONDS} ]; do
          dd if=/dev/zero of=/var/lib/postgresql/load bs=1M count=64 conv=fsync status=none
        done`),
    ),
};

export const ENGINE_FAULTS: readonly Fault[] = [
  {
    name: 'crashed engine, active node',
    inject: ({ active }) => active.must('systemctl kill -s KILL docker'),
  },
  {
    name: 'pruned image, standby node',
    forbidsRecovery: true,
    alarm: /not-ready \(preflight\)/,
    // The second command repeats the periodic checks at once.
    inject: async ({ standby }: Scene): Promise<void> => {
      await standby.must('docker system prune -af; ! crm cluster health');
      await standby.until('crm status', /NOT ready: .*image localhost\/orders:1 is missing/);
    },
  },
];

export function faultsOf(application: Application): readonly Fault[] {
  const alarms: Readonly<Record<string, RegExp>> = {
    'power loss': /offline/,
    'client cable': /standby-link-down/,
  };
  return [
    ...Object.entries(HOST_FAULTS).flatMap(([name, inject]) =>
      onEitherNode(name, inject, alarms[name]),
    ),
    ...storageFaults(application),
    ...databaseFaults(application),
    ...SITE_FAULTS,
  ];
}

export function onEitherNode(name: string, inject: HostFault, alarm?: RegExp): readonly Fault[] {
  return (['active', 'standby'] as const).map((role) => ({
    name: `${name}, ${role} node`,
    alarm,
    inject: (scene) => inject(scene[role], scene),
  }));
}

function storageFaults({ storage, signalDatabaseCommand }: Application): readonly Fault[] {
  if (storage.kind === 'none') return [];
  if (storage.kind === 'volume')
    return storage.directory === undefined ? [] : volumeFaults(storage.directory);
  const alarm = signalDatabaseCommand === undefined ? undefined : /warning/;
  return [
    ...onEitherNode('full data disk', (host) => fill(host, storage.directory), alarm),
    ...onEitherNode('read-only data disk', (host) => abort(host, storage.directory)),
    ...onEitherNode('hung data disk', (host) => host.hangDataDisk()),
  ];
}

function volumeFaults(directory: string): readonly Fault[] {
  return [
    {
      // Both copies are full, so only an administrator can help.
      name: 'full volume for a while',
      alarm: /./,
      inject: async ({ hosts, active }) => {
        await fill(active, directory);
        await sleep(SITE_FAULT_MS);
        const isFreed = async (): Promise<boolean> =>
          (await hosts.each((host) => host.run(`rm ${directory}/filler`))).some(
            ({ code }) => code === 0,
          );
        await eventually('a node has mounted the volume', isFreed, RECOVERY_WAIT);
      },
    },
    { name: 'read-only volume', inject: ({ active }) => abort(active, directory) },
    { name: 'hung volume', inject: ({ active }) => active.hangFilesystem('/dev/drbd0') },
    {
      name: 'write beneath the mount point, standby node',
      forbidsRecovery: true,
      forbidsAlarm: true,
      inject: ({ standby }) => standby.must(`cd ${directory}; ! touch probe`),
    },
  ];
}

/** A database on a volume runs only on the active node. */
function databaseFaults({
  storage,
  signalDatabaseCommand: command,
}: Application): readonly Fault[] {
  if (command === undefined) return [];
  return [
    onEitherNode('frozen database', (host) => host.must(command('STOP'))),
    onEitherNode('crashed database', (host) => host.must(command('KILL'))),
  ].flatMap((faults) => (storage.kind === 'volume' ? faults.slice(0, 1) : faults));
}
