/** DRBD on this node, as the agent asks and commands it. */
import { errorMessage } from '@holdfast/agent';
import {
  describeDrbdFailure,
  drbdAloneTimesPath,
  type DrbdResource,
  type DrbdStatus,
  noteDrbdAloneTime,
  parseDrbdAloneTimes,
  readDrbdStatus,
} from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

/** Undefined: it is down. Rejects where DRBD does not say it: nobody may take that for down. */
export async function readCopyStatus(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<DrbdStatus | undefined> {
  const status = await readDrbdStatus(context, resource);
  if (!status.ok) throw new Error(status.fault);
  return status.value;
}

/** Answers with why it has failed. */
export async function runDrbdadm(
  context: VolumeContext,
  command: 'up' | 'adjust' | 'primary',
  { name }: DrbdResource,
): Promise<string | undefined> {
  const words = ['drbdadm', command, name];
  const ran = await context.run(words);
  return ran.code === 0 ? undefined : describeDrbdFailure(words, ran);
}

/**
 * The kernel knows what it runs, also while drbd.conf cannot be read, and a node that cannot stop is fenced. Answers
 * with why it has failed.
 */
export async function runDrbdsetup(
  context: VolumeContext,
  command: 'secondary' | 'down',
  { name }: DrbdResource,
  { volumes }: DrbdStatus,
): Promise<string | undefined> {
  const run = async (target: string): Promise<string | undefined> => {
    const words = ['drbdsetup', command, target];
    const ran = await context.run(words);
    return ran.code === 0 ? undefined : describeDrbdFailure(words, ran);
  };
  const failure = await run(name);
  if (failure?.includes('minor device number') !== true) return failure;
  // DRBD 8.4 demotes devices, not resources.
  for (const minor of volumes.flatMap((each) => each.minor ?? [])) {
    const ofDevice = await run(String(minor));
    if (ofDevice !== undefined) return ofDevice;
  }
  return undefined;
}

/** For `crm volume status`. No service is stopped because this cannot be written down. */
export async function noteAloneTime(
  context: VolumeContext,
  { name }: DrbdResource,
  status: DrbdStatus | undefined,
): Promise<void> {
  const path = drbdAloneTimesPath(name);
  try {
    const before = parseDrbdAloneTimes(await context.files.read(path));
    const after = noteDrbdAloneTime(before, status, context.now());
    if (after !== before) await context.files.write(path, `${JSON.stringify(after)}\n`);
  } catch (cause) {
    context.log('warning', `could not write ${path}: ${errorMessage(cause)}`);
  }
}
