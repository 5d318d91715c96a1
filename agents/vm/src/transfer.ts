/** Runs one migration job, and cancels it if it cannot finish. */
import { fail, readProcessEntry, type Result } from '@holdfast/agent';
import {
  type DrbdResource,
  hasDrbdTwoPrimaries,
  isDrbdConnected,
  isDrbdUpToDate,
} from '@holdfast/drbd';
import type { GuestPeer, GuestPeerLogin, GuestRunner } from '@holdfast/guest';
import { type RunningGuest, signalAndWait } from './guest.ts';
import { awaitHealth } from './monitor.ts';
import {
  type Operation,
  runCommand,
  runnerOf,
  runVirtualDomain,
  virsh,
  waitUntil,
  within,
} from './operation.ts';
import { readVolume, type Volume } from './volume.ts';

export type Transfer = {
  readonly guest: RunningGuest;
  readonly resource: DrbdResource;
  readonly peer: GuestPeer;
  readonly login: GuestPeerLogin;
  readonly yieldMarker: string;
};

type Job = Transfer & {
  readonly socket: string;
  readonly disconnect: () => Promise<void>;
  /** The job is canceled when the operation has only this much time left. */
  readonly reserveMs: number;
};

const CANCEL_RESERVE_MS = 45_000;
const CHECK_INTERVAL_MS = 1000;
/** libvirt assigns its migration ports in ascending order, so no migration waits on the last one. */
const PROBED_PORT = 49215;
/** The largest limit that libvirt accepts, in MiB/s. It would otherwise keep the limit of an earlier migration. */
const UNLIMITED_SPEED = 8_796_093_022_207;

export function volumeObstacle({ resource: { name }, status }: Volume): string | undefined {
  if (!isDrbdUpToDate(status) || status.suspended !== undefined)
    return `the copies of ${name} are not both connected and current; see crm volume status`;
  return hasDrbdTwoPrimaries(status)
    ? undefined
    : `${name} is not primary on both nodes; set allow_migration=true on its volume resource`;
}

/** A libvirt URI cannot pass a host key to ssh, so libvirt connects to a private socket that leads to the peer. */
export async function transferGuest(
  operation: Operation,
  transfer: Transfer,
): Promise<Result<unknown, string>> {
  const created = await runCommand(operation, ['mktemp', '-d', '/run/holdfast-migration.XXXXXX']);
  if (!created.ok) return created;
  const directory = created.value.trim();
  const socket = `${directory}/socket`;
  const launched = await operation.launch([
    ...['systemd-socket-activate', '--accept', '--inetd', `--listen=${socket}`, '--'],
    ...transfer.login.libvirtCommand,
  ]);
  const relay = launched.ok ? readProcessEntry(operation.system, launched.value) : undefined;
  // systemd-socket-activate has the kernel terminate its children when it exits.
  const disconnect = async (): Promise<void> => {
    if (relay !== undefined) await signalAndWait(within(operation, 2000), relay, 'SIGTERM');
  };
  const reserveMs = Math.min(CANCEL_RESERVE_MS, operation.remainingMs() / 2);
  try {
    const isListening = await waitUntil(
      within(operation, 5000),
      async () => (await operation.system.stat(socket)) !== undefined,
      10,
    );
    return isListening
      ? await tryTransports(operation, { ...transfer, socket, disconnect, reserveMs })
      : fail(`systemd-socket-activate did not create ${socket}`);
  } finally {
    await disconnect();
    await operation.run(['rm', '-rf', '--', directory]);
  }
}

async function tryTransports(operation: Operation, job: Job): Promise<Result<unknown, string>> {
  const { migration_transport: transport } = operation.parameters;
  if (transport !== 'auto') return runJob(operation, job, transport === 'ssh');
  if (await areMigrationPortsOpen(runnerOf(operation), job.peer.address)) {
    const sent = await runJob(operation, job, false);
    // A firewall that rejects a connection cannot be distinguished from a closed port in advance.
    if (sent.ok || !sent.fault.includes('unable to connect to server')) return sent;
  }
  operation.log(
    'info',
    `the migration ports of ${job.peer.address} are blocked; migrating over SSH`,
  );
  return runJob(operation, job, true);
}

export async function areMigrationPortsOpen(run: GuestRunner, address: string): Promise<boolean> {
  const probe = ['env', 'LC_ALL=C', 'bash', '-c', `: <>"/dev/tcp/$0/${PROBED_PORT}"`, address];
  const connected = await run(['timeout', '2', ...probe]);
  return connected.ok || connected.fault.includes('Connection refused');
}

async function runJob(
  operation: Operation,
  job: Job,
  isTunneled: boolean,
): Promise<Result<unknown, string>> {
  const { address } = job.peer;
  const host = address.includes(':') ? `[${address}]` : address;
  // Only a tunnel uses --p2p, with which libvirt reports most failures as the end of a file.
  const path = isTunneled ? '--p2p --tunnelled' : `--listen-address ${address}`;
  const speed = operation.parameters.migration_speed || UNLIMITED_SPEED;
  const state = { isDone: false };
  const running = runVirtualDomain(
    within(operation, operation.remainingMs() - job.reserveMs / 3, 1),
    'migrate_to',
    {
      remoteuri: `qemu+unix:///system?socket=${job.socket}`,
      ...(!isTunneled && { migrateuri: `tcp://${host}` }),
      migrate_options: `--auto-converge --abort-on-error --bandwidth ${speed} ${path}`,
    },
  ).finally(() => (state.isDone = true));
  const reason = await superviseJob(operation, job, () => state.isDone);
  const sent = await running;
  return sent.ok ? sent : fail(reason ?? sent.fault);
}

/** Returns the reason if the job was canceled. The request is repeated, because the job may not have begun yet. */
async function superviseJob(
  operation: Operation,
  job: Job,
  isDone: () => boolean,
): Promise<string | undefined> {
  let reason: string | undefined;
  while (!(await waitUntil(within(operation, CHECK_INTERVAL_MS, 1), isDone, 20))) {
    if (operation.remainingMs() < CHECK_INTERVAL_MS || operation.signal.aborted) break;
    if (operation.remainingMs() < job.reserveMs)
      reason ??=
        'its memory could not be copied in time; raise the timeout of migrate_to, or use a faster link';
    const [obstacle] = await Promise.all([
      checkReplication(operation, job, isDone),
      reason && virsh(operation, 'domjobabort', job.guest.name),
    ]);
    reason ??= obstacle;
  }
  return reason;
}

/**
 * Without its connection to the target, libvirt cannot resume the guest there. If the job does not end and the
 * guest stays paused, QEMU waits for the suspended volume before it sends its last state, so this copy may continue.
 */
async function checkReplication(
  operation: Operation,
  job: Job,
  isDone: () => boolean,
): Promise<string | undefined> {
  const volume = await readVolume(operation, job.resource);
  if (!volume.ok) return volume.fault;
  if (!isDrbdConnected(volume.value.status)) {
    await job.disconnect();
    await virsh(within(operation, 4000), 'domjobabort', job.guest.name);
    const hasEnded = await waitUntil(within(operation, 3000), isDone);
    if (!hasEnded && (await awaitHealth(operation, job.guest, [])).kind === 'busy')
      await operation.files.remove(job.yieldMarker);
  }
  return volumeObstacle(volume.value);
}
