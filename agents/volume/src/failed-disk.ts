/**
 * Keeps the record of a failed disk, and brings DRBD up unless that record forbids it.
 *
 * An instance without a usable disk counts as running although DRBD is down. Connecting it would add no redundancy, and
 * every later disconnection would suspend the primary.
 */
import { dirname } from 'node:path';
import { errorMessage, type Identity, resourceIdentity, type Warning } from '@holdfast/agent';
import {
  describeDrbdProblem,
  describeDrbdRepair,
  drbdAttachDelayMs,
  type DrbdFailedDisk,
  drbdFailedDiskPath,
  type DrbdResource,
  type DrbdStatus,
  isNewGeneration,
  mayAttachDrbdFailedDisk,
  noteDrbdFailedDisk,
  parseDrbdFailedDisk,
  readDrbdResourceGenerations,
} from '@holdfast/drbd';
import { readConstraints } from './constraint.ts';
import { testDisks } from './disk-test.ts';
import { nodeRoot, runDrbdadm } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';
import { scheduleReconnect } from './reconnect.ts';
import { withTimeLimit } from './wait.ts';

/** Other errors of `drbdadm up`, such as a missing module or a disk that is mounted, fail the start. */
const DISK_ERROR =
  /Input\/output error|IO error|open\(.*\) failed: No (such|medium)|Can not open (backing|meta)/i;
const NO_METADATA = /No valid meta.?data/;
const START_SHARE = 0.7;
const RETRY_SHARE = 0.6;
const CLEANUP_SHARE = 0.1;

function pathOf(context: VolumeContext): string {
  return drbdFailedDiskPath(context.parameters.drbd_resource, nodeRoot(context));
}

/** Holds the record while the system disk is full or read-only. */
function unsaved(context: VolumeContext): Identity<{ readonly text: string }> {
  return resourceIdentity(context, 'failed-disk');
}

function attemptsOf(
  context: VolumeContext,
): Identity<{ readonly count: number; readonly atMs: number }> {
  return resourceIdentity(context, 'attach');
}

export async function readFailedDisk(context: VolumeContext): Promise<DrbdFailedDisk | undefined> {
  const saved = await context.files.read(pathOf(context)).catch(() => undefined);
  return parseDrbdFailedDisk(saved ?? (await unsaved(context).recall())?.text);
}

/** Writes the record, or removes it. Does not reject, because it is also called by a stop. */
export async function writeFailedDisk(
  context: VolumeContext,
  record: DrbdFailedDisk | undefined,
): Promise<void> {
  const path = pathOf(context);
  const text = record && `${JSON.stringify(record)}\n`;
  await unsaved(context).forget();
  try {
    await (text === undefined ? context.files.remove(path) : context.files.write(path, text));
    await withTimeLimit(context, CLEANUP_SHARE).run([
      'sync',
      dirname(path),
      ...(text === undefined ? [] : [path]),
    ]);
  } catch (cause) {
    context.log('warning', `could not update ${path}: ${errorMessage(cause)}`);
    if (text !== undefined) await unsaved(context).remember({ text });
  }
}

/** Updates the record from DRBD's state, and returns it. A disk that an administrator has attached clears it. */
export async function noteFailedDisk(
  context: VolumeContext,
  status: DrbdStatus | undefined,
): Promise<DrbdFailedDisk | undefined> {
  const before = await readFailedDisk(context);
  const after = status === undefined ? before : noteDrbdFailedDisk(before, status);
  if (after !== before) await writeFailedDisk(context, after);
  return after;
}

export async function mayAttach(
  context: VolumeContext,
  resource: DrbdResource,
  record: DrbdFailedDisk,
): Promise<boolean> {
  if (record.isAbsent === true) return !(await isAbsent(context, resource));
  const constraints =
    resource.hosts.length === 2 ? await readConstraints(context).catch(() => undefined) : undefined;
  const owner = constraints?.owners.original;
  if (owner === undefined)
    return mayAttachDrbdFailedDisk(record, undefined) && !(await isPeerPromotable(context));
  return mayAttachDrbdFailedDisk(record, owner === context.node ? 'self' : 'peer');
}

/** A start also accepts a disk that an administrator has replaced. New metadata cannot pass for current data. */
export async function mayStartWith(
  context: VolumeContext,
  resource: DrbdResource,
  record: DrbdFailedDisk | undefined,
): Promise<boolean> {
  if (
    record === undefined ||
    record.lacksMetadata === true ||
    (await mayAttach(context, resource, record))
  )
    return true;
  const limited = withTimeLimit(context, CLEANUP_SHARE);
  // A drbdmeta that hangs keeps the lock of the DRBD device, so that no new disk could be initialized.
  if ((await testDisks(limited, resource)) === 'stalled') return false;
  return (await readDrbdResourceGenerations(limited, resource)).some(isNewGeneration);
}

export async function isPeerPromotable({
  attributes,
  resource,
  node,
}: VolumeContext): Promise<boolean> {
  const scores = await attributes.getAll(`master-${resource}`).catch(() => []);
  return [...scores].some(([holder]) => holder !== node);
}

export async function isAttachDue(context: VolumeContext): Promise<boolean> {
  const { count = 0, atMs = 0 } = (await attemptsOf(context).recall()) ?? {};
  return context.monotonicNow() - atMs >= drbdAttachDelayMs(count);
}

export async function postponeAttach(context: VolumeContext): Promise<void> {
  const { count = 0 } = (await attemptsOf(context).recall()) ?? {};
  await attemptsOf(context).remember({ count: count + 1, atMs: context.monotonicNow() });
}

async function isAbsent({ run }: VolumeContext, { volumes }: DrbdResource): Promise<boolean> {
  for (const { disk } of volumes) if ((await run(['test', '-e', disk])).code === 1) return true;
  return false;
}

/** Runs `drbdadm up`. If the disk is the obstacle, records that and leaves DRBD down. Returns any other error. */
export async function bringUp(
  context: VolumeContext,
  resource: DrbdResource,
  { isRetry }: { readonly isRetry: boolean },
): Promise<string | undefined> {
  const limited = withTimeLimit(context, isRetry ? RETRY_SHARE : START_SHARE);
  // drbdadm up runs drbdmeta too.
  const hangs = (await testDisks(limited, resource)) === 'stalled';
  const failure = hangs ? 'the disk does not respond' : await runDrbdadm(limited, 'up', resource);
  if (failure !== undefined || isRetry) await postponeAttach(context);
  if (failure === undefined) return undefined;
  const record = { reason: failure, isSuperseded: false };
  if (hangs || limited.isExpired()) {
    // The kernel may still complete the attachment of a disk that is only slow.
    await scheduleReconnect(context);
    await writeFailedDisk(context, (await readFailedDisk(context)) ?? record);
    return undefined;
  }
  // A device that is left without its disk would later be mistaken for one whose disk has failed.
  await withTimeLimit(context, CLEANUP_SHARE).run(['drbdsetup', 'down', resource.name]);
  const lacksMetadata = NO_METADATA.test(failure);
  if (!lacksMetadata && !DISK_ERROR.test(failure)) return failure;
  await writeFailedDisk(context, {
    ...record,
    lacksMetadata,
    isAbsent: await isAbsent(context, resource),
  });
  return undefined;
}

export async function describeFailedDisk(
  context: VolumeContext,
  { name, volumes }: DrbdResource,
  { reason, lacksMetadata }: DrbdFailedDisk,
): Promise<Warning> {
  const problem = { kind: 'disk-lost' } as const;
  const place = { resource: name, node: context.node ?? 'NODE', volumeCount: volumes.length };
  const hasGoodCopy = await isPeerPromotable(context);
  const clauses =
    lacksMetadata === true && !hasGoodCopy
      ? [
          `the disk of ${name} on ${place.node} has no valid metadata`,
          'check its path and the version of DRBD',
          `only if it is new, run drbdadm create-md ${name}`,
        ]
      : [describeDrbdProblem(problem, place), describeDrbdRepair(problem, place, hasGoodCopy)];
  return { code: problem.kind, message: `${clauses.join('; ')} (${reason})` };
}
