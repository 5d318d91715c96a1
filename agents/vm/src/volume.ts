/** Queries the guest's DRBD resource. */
import { fail, ok, type Result } from '@holdfast/agent';
import {
  type DrbdHost,
  type DrbdResource,
  type DrbdStatus,
  drbdYieldPath,
  parseDrbdLink,
  readDrbdHostRoot,
  readDrbdResources,
  readDrbdStatus,
} from '@holdfast/drbd';
import { type Operation, runCommand } from './operation.ts';

export type Volume = { readonly resource: DrbdResource; readonly status: DrbdStatus };

const COMMAND_MS = 5000;

function hostOf({ run, remainingMs }: Operation): DrbdHost {
  return {
    run: (words) =>
      run(words, {
        timeoutMs: Math.max(1, Math.min(COMMAND_MS, remainingMs() / 2)),
        abandonsOnTimeout: true,
      }),
  };
}

export async function readVolume(
  operation: Operation,
  known?: DrbdResource,
): Promise<Result<Volume, string>> {
  const { volume } = operation.parameters;
  const resources = known ? ok([known]) : await readDrbdResources(hostOf(operation), volume);
  if (!resources.ok) return resources;
  const [resource] = resources.value;
  if (resource === undefined) return fail(`DRBD resource ${volume} is not defined for this host`);
  const status = await readDrbdStatus(hostOf(operation), resource);
  if (!status.ok) return status;
  return status.value === undefined
    ? fail(`DRBD resource ${volume} is not up`)
    : ok({ resource, status: status.value });
}

export async function isVolumeSuspended(operation: Operation): Promise<boolean> {
  const volume = await readVolume(operation);
  return volume.ok && volume.value.status.suspended !== undefined;
}

export async function yieldPath(operation: Operation): Promise<string> {
  return drbdYieldPath(operation.parameters.volume, await readDrbdHostRoot(hostOf(operation)));
}

export async function replicationAddresses(
  operation: Operation,
  { name, definition = '' }: DrbdResource,
): Promise<Result<{ readonly local: string; readonly peer: string }, string>> {
  const all = parseDrbdLink(definition, name).endpoints.map((each) => each.replace(/:\d+$/, ''));
  const shown = await Promise.all(
    all.map((address) =>
      runCommand(operation, ['ip', '-oneline', 'address', 'show', 'to', address]),
    ),
  );
  const isLocal = shown.map((each) => each.ok && each.value !== '');
  const [local, peer] = [all[isLocal.indexOf(true)], all[isLocal.indexOf(false)]];
  return local === undefined || peer === undefined
    ? fail(
        `DRBD resource ${name} needs one local and one remote address, but has ${all.join(', ')}`,
      )
    : ok({ local, peer });
}
