/** Watches the progress of I/O from one monitor to the next, and continues without a disk that hangs. */
import { type Identity, resourceIdentity, type Warning } from '@holdfast/agent';
import {
  chooseDrbdStallAction,
  DRBD_STALL_REPORT_MS,
  type DrbdDiskTest,
  type DrbdResource,
  type DrbdStatus,
  type DrbdWait,
  isDrbdDiskLost,
  watchDrbdProgress,
} from '@holdfast/drbd';
import { type DiskReport, publishDiskReport, readPeerDiskReport } from './disk-report.ts';
import { readCopyStatus, runDrbdadm, runDrbdsetup } from './drbdadm.ts';
import { writeFailedDisk } from './failed-disk.ts';
import type { VolumeContext } from './parameters.ts';
import { withTimeLimit } from './wait.ts';

type Tended = {
  readonly status: DrbdStatus;
  readonly warnings: readonly Warning[];
  /** The service must move even if the disk could not be detached. Its stop then fails, and the node is fenced. */
  readonly isGivenUp?: boolean;
};
type Recovery = { readonly failure?: string | undefined; readonly isGivenUp?: boolean };

const TEST_MS = 3000;
const LOCKED = 75;
/** After a pause of the whole machine, the disk gets this much time to catch up. */
const CONFIRM_MS = 1000;
const ACTION_SHARE = 0.25;

function watchOf(context: VolumeContext): Identity<{ readonly waits: readonly DrbdWait[] }> {
  return resourceIdentity(context, 'progress');
}

/** Records a sample, and returns the longest wait. */
export async function sampleProgress(
  context: VolumeContext,
  status: DrbdStatus,
): Promise<DrbdWait | undefined> {
  const { waits: before = [] } = (await watchOf(context).recall()) ?? {};
  const waits = watchDrbdProgress(before, status, context.monotonicNow());
  if (waits.length + before.length > 0) await watchOf(context).remember({ waits });
  return waits[0];
}

export function isStalled(context: VolumeContext, wait: DrbdWait | undefined): boolean {
  return wait !== undefined && context.monotonicNow() - wait.sinceMs >= DRBD_STALL_REPORT_MS;
}

/** Returns the status afterward. A stall never fails the monitor, because the stop that follows would hang too. */
export async function tendStall(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<Tended> {
  const wait = await sampleProgress(context, status);
  await publishDiskReport(context, await chooseReport(context, resource, status, wait));
  if (wait === undefined || !isStalled(context, wait)) return { status, warnings: [] };
  const warning = describeStall(context, resource, wait);
  if (status.role !== 'Primary' || !isOverdue(context, wait))
    return { status, warnings: [warning] };
  const { failure, isGivenUp = false } = await recover(context, resource, wait);
  return {
    isGivenUp,
    status: (await readCopyStatus(context, resource)) ?? status,
    warnings: [
      failure === undefined ? warning : { ...warning, message: `${warning.message}; ${failure}` },
    ],
  };
}

function isOverdue(
  { parameters, isProbe, monotonicNow }: VolumeContext,
  { sinceMs }: DrbdWait,
): boolean {
  return (
    !isProbe && parameters.disk_timeout > 0 && monotonicNow() - sinceMs >= parameters.disk_timeout
  );
}

async function chooseReport(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  wait: DrbdWait | undefined,
): Promise<DiskReport | undefined> {
  if (status.volumes.some(isDrbdDiskLost)) return 'failed';
  if (isStalled(context, wait)) return status.role === 'Primary' ? 'waiting' : 'stalled';
  const hasDisk = status.volumes.some(({ isClient }) => !isClient);
  if (status.role === 'Primary' || !hasDisk) return undefined;
  return (await readPeerDiskReport(context)) === 'waiting'
    ? testDisks(context, resource)
    : undefined;
}

/** A read that hangs cannot be killed. It keeps the lock, so that later tests fail without leaving more processes. */
async function testDisks(
  { run, stateFolder }: VolumeContext,
  { name, volumes }: DrbdResource,
): Promise<DrbdDiskTest | undefined> {
  const lock = [
    'flock',
    '--nonblock',
    '--conflict-exit-code',
    String(LOCKED),
    `${stateFolder}/volume-${name}.lock`,
  ];
  for (const { disk } of volumes) {
    const read = ['dd', `if=${disk}`, 'of=/dev/null', 'bs=4096', 'count=1', 'iflag=direct'];
    const { code } = await run([...lock, ...read], { timeoutMs: TEST_MS });
    if (code !== 0) return code === undefined || code === LOCKED ? 'stalled' : undefined;
  }
  return volumes.length === 0 ? undefined : 'working';
}

async function recover(
  context: VolumeContext,
  resource: DrbdResource,
  first: DrbdWait,
): Promise<Recovery> {
  const own = first.local > 0 && first.remote > 0 ? await testDisks(context, resource) : undefined;
  const report = await readPeerDiskReport(context);
  const peer = report === 'working' || report === 'stalled' ? report : undefined;
  await context.sleep(CONFIRM_MS);
  const status = await readCopyStatus(context, resource);
  if (status === undefined) return {};
  const wait = await sampleProgress(context, status);
  if (wait === undefined || !isOverdue(context, wait)) return {};
  const action = chooseDrbdStallAction(status, wait, { own, peer });
  if (action === 'wait') return { failure: 'no other working copy is available' };
  if (action === 'disconnect') return { failure: await dropPeer(context, resource) };
  return { failure: await detachDisk(context, resource, status, wait), isGivenUp: true };
}

async function detachDisk(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  { volume }: DrbdWait,
): Promise<string | undefined> {
  // The record comes first, because the kernel panics if an aborted request succeeds later.
  await writeFailedDisk(context, {
    reason: `volume ${volume} stopped responding`,
    isSuperseded: true,
  });
  context.log('warning', `detaching the disk of ${resource.name}/${volume}, which hangs`);
  const volumes = status.volumes.filter((each) => each.volume === volume);
  return runDrbdsetup(withTimeLimit(context, ACTION_SHARE), 'detach --force', resource, {
    ...status,
    volumes,
  });
}

/** Does what DRBD's `ko-count` does, which can be disabled and does not cover the requests of a resynchronization. */
async function dropPeer(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<string | undefined> {
  context.log('warning', `disconnecting ${resource.name} from its peer, which completes no writes`);
  const failure = await runDrbdadm(
    withTimeLimit(context, ACTION_SHARE),
    'disconnect --force',
    resource,
  );
  const ofConnect = await runDrbdadm(withTimeLimit(context, ACTION_SHARE), 'connect', resource);
  return failure ?? ofConnect;
}

function describeStall(
  { node, monotonicNow }: VolumeContext,
  { name }: DrbdResource,
  { local, remote, sinceMs }: DrbdWait,
): Warning {
  const time = `${Math.round((monotonicNow() - sinceMs) / 1000)} s`;
  if (local === 0)
    return {
      code: 'peer-stalled',
      message: `writes to ${name} are stalled: the peer has completed none for ${time}; check its disk`,
    };
  const disk = `the disk of ${name} on ${node}${remote > 0 ? ' or on its peer' : ''}`;
  return {
    code: 'disk-stalled',
    message: `${disk} hangs: no request has completed for ${time}; see the kernel log`,
  };
}

/** DRBD keeps a detached disk in the state `Failed` until its last request has ended. */
export function abandonedDiskWarnings(
  { node }: VolumeContext,
  { name }: DrbdResource,
  { volumes }: DrbdStatus,
): readonly Warning[] {
  if (!volumes.some(({ disk, io }) => disk === 'Failed' && (io?.lowerPending ?? 0) > 0)) return [];
  const message = `the detached disk of ${name} still hangs; reboot ${node}, because its kernel can panic if the disk responds again`;
  return [{ code: 'reboot-required', message }];
}
