/** Queries and controls DRBD on this node. */
import { errorMessage } from '@holdfast/agent';
import {
  describeDrbdFailure,
  drbdAloneTimesPath,
  type DrbdResource,
  type DrbdStatus,
  explainDrbdFailure,
  noteDrbdAloneTime,
  parseDrbdAloneTimes,
  readDrbdStatus,
} from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

/**
 * Returns the status of the local copy, or undefined if it is down. Rejects if the status cannot be read, because
 * that must not be mistaken for down.
 */
export async function readCopyStatus(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<DrbdStatus | undefined> {
  const status = await readDrbdStatus(context, resource);
  if (!status.ok) throw new Error(status.fault);
  return status.value;
}

/** Runs a `drbdadm` command. Returns an error message, or undefined on success. */
export async function runDrbdadm(
  context: VolumeContext,
  command:
    | 'up'
    | 'primary'
    | 'primary --force'
    | `net-options --allow-two-primaries=${'yes' | 'no'}`
    | `net-options --ping-timeout=${number}`
    | 'connect'
    | 'connect --discard-my-data'
    | 'disconnect'
    | 'disconnect --force',
  { name }: DrbdResource,
): Promise<string | undefined> {
  const words = ['drbdadm', ...command.split(' '), name];
  const ran = await context.run(words);
  return ran.code === 0 ? undefined : explainDrbdFailure(context, words, ran);
}

/**
 * Runs a `drbdsetup` command. Returns an error message, or undefined on success. Unlike `drbdadm`, it works even if
 * drbd.conf is unreadable, which matters because a node that cannot stop a resource is fenced.
 */
export async function runDrbdsetup(
  context: VolumeContext,
  command: 'secondary' | 'down' | 'resume-io' | 'detach' | 'detach --force',
  { name }: DrbdResource,
  { volumes }: DrbdStatus,
): Promise<string | undefined> {
  const [verb = '', ...options] = command.split(' ');
  const run = async (target: string): Promise<string | undefined> => {
    const words = ['drbdsetup', verb, target, ...options];
    const ran = await context.run(words);
    return ran.code === 0 ? undefined : describeDrbdFailure(words, ran);
  };
  if (verb !== 'detach') {
    const failure = await run(name);
    if (failure?.includes('minor device number') !== true) return failure;
  }
  // Some commands apply to devices, not to resources. In DRBD 8.4, that includes a demotion.
  for (const minor of volumes.flatMap((each) => each.minor ?? [])) {
    const ofDevice = await run(String(minor));
    if (ofDevice !== undefined) return ofDevice;
  }
  return undefined;
}

/** Closes the connections without the peers' consent. If drbd.conf is unreadable, DRBD 9 needs the peers' node IDs. */
export async function disconnectByForce(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<void> {
  if ((await runDrbdadm(context, 'disconnect --force', resource)) === undefined) return;
  const { stdout } = await context.run(['drbdsetup', 'show', resource.name]);
  const shown = [...stdout.matchAll(/_peer_node_id\s+(\d+)/g)].map(([, id]) => Number(id));
  for (const id of shown.length > 0 ? shown : (resource.nodeIds ?? []))
    await context.run(['drbdsetup', 'disconnect', resource.name, String(id), '--force']);
}

/** Returns the daemon's root directory, which contains the log directory, or `/` under another cluster manager. */
export function nodeRoot({ logDirectory = '' }: VolumeContext): string {
  return /^(.*)\/var\/log\/holdfast\/resources$/s.exec(logDirectory)?.[1] ?? '/';
}

/**
 * Records how long this copy has run without its peer, for `crm volume status`. A write error is only logged, because
 * it must not stop a service.
 */
export async function noteAloneTime(
  context: VolumeContext,
  { name }: DrbdResource,
  status: DrbdStatus | undefined,
): Promise<void> {
  const path = drbdAloneTimesPath(name, nodeRoot(context));
  try {
    const before = parseDrbdAloneTimes(await context.files.read(path));
    const after = noteDrbdAloneTime(before, status, context.now());
    if (after !== before) await context.files.write(path, `${JSON.stringify(after)}\n`);
  } catch (cause) {
    context.log('warning', `could not write ${path}: ${errorMessage(cause)}`);
  }
}
