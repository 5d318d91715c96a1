/**
 * Adds the fencing policy and its handlers to a resource that lacks them, without interrupting it.
 *
 * DRBD reads a handler from the file whenever it calls one, but keeps the policy in the kernel. The file is therefore
 * changed first, and the record stays pending until the kernel has the policy too.
 */
import { describeFailedCommand, errorMessage, fail, ok, type Result } from '@holdfast/agent';
import { readXmlTags } from '@holdfast/agent/xml';
import {
  describeDrbdGuardFailure,
  describeDrbdGuardRecord,
  DRBD_GUARD_POLICY,
  type DrbdGuardPlan,
  type DrbdGuardRecord,
  drbdGuardRecordPath,
  drbdRecordsDirectory,
  type DrbdResource,
  findDrbdGuardGaps,
  formatDrbdSetting,
  inspectDrbdGuard,
  isDrbdConnected,
  isDrbdDiskLost,
  readDrbdGuardRecord,
  readDrbdResources,
  setDrbdOption,
} from '@holdfast/drbd';
import { nodeRoot, readCopyStatus } from './drbdadm.ts';
import { keepKnownResource } from './known-resource.ts';
import type { VolumeContext } from './parameters.ts';

/** The texts are in the environment, because other users can read the arguments. `crm volume secure` takes the same lock. */
const REPLACE = `set -e; file=$1 original=$2 new="\${1%/*}/.holdfast-guard"
exec 9<"\${file%/*}"
flock --wait 3 9 || { echo 'another command is changing the files of DRBD' >&2; exit 1; }
echo "$OLD" | base64 -d | cmp -s - "$file" || { echo 'it has been edited meanwhile' >&2; exit 1; }
[ -z "$original" ] || cmp -s -- "$file" "$original" || install -D -m 600 --backup=numbered -- "$file" "$original"
trap 'rm -f -- "$new"' EXIT
cp -a -- "$file" "$new"
echo "$NEW" | base64 -d >"$new"
sync -- "$new" \${original:+"$original"}
mv -f -- "$new" "$file"
sync -- "\${file%/*}"`;

/** Returns the resource as it is defined afterward, or the reason why it lacks the settings. */
export async function guardResource(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<Result<DrbdResource, string>> {
  try {
    const guarded = await completeFile(context, resource);
    await activatePolicy(context, guarded);
    return ok(guarded);
  } catch (cause) {
    // A missing unfence handler loses no data, and each monitor does its work.
    if (resource.safety?.gaps?.isWorking === true) return ok(resource);
    return fail(describeDrbdGuardFailure(resource.name, errorMessage(cause)));
  }
}

function readGuardRecord(context: VolumeContext): Promise<DrbdGuardRecord | undefined> {
  const { files, parameters } = context;
  return readDrbdGuardRecord(files.read, parameters.drbd_resource, nodeRoot(context));
}

function writeRecord(context: VolumeContext, record: DrbdGuardRecord): Promise<void> {
  const path = drbdGuardRecordPath(context.parameters.drbd_resource, nodeRoot(context));
  return context.files.write(path, `${JSON.stringify(record)}\n`);
}

/** Returns what `guardResource` would add. */
export async function planGuard(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<Result<DrbdGuardPlan | undefined, string>> {
  if (context.parameters.allow_data_loss || findDrbdGuardGaps(resource) === undefined)
    return ok(undefined);
  const { stdout } = await context.run(['cibadmin', '--query', '--scope', 'nodes']);
  const clusterNodes = readXmlTags(stdout, 'node').map(
    ({ attributes }) => attributes['uname'] ?? '',
  );
  return inspectDrbdGuard(context, resource, { node: context.node ?? '', clusterNodes });
}

async function completeFile(context: VolumeContext, resource: DrbdResource): Promise<DrbdResource> {
  const plan = await planGuard(context, resource);
  if (!plan.ok) throw new Error(plan.fault);
  if (plan.value === undefined) return resource;
  const { file, settings } = plan.value;
  const { name } = resource;
  const original = `${drbdRecordsDirectory(nodeRoot(context))}/${name}.original`;
  // A comment can have any encoding.
  const before = atob(await mustRun(context, ['base64', '--', file], `cannot read ${file}`));
  const after = withSettings(before, name, plan.value);
  const known = await readGuardRecord(context);
  // A command of the administrator that follows the added one may contain a secret.
  const added = settings.map((each) => formatDrbdSetting(each).replace(/; .*/s, ''));
  const lines = [...new Set([...(known?.lines ?? []), ...added])];
  const isPending =
    known?.isPending === true || settings.some(({ option }) => option === 'fencing');
  const record = { file, original, lines, isPending };
  await writeRecord(context, record);
  const replace = (from: string, to: string, copy: string): Promise<string> =>
    mustRun(context, ['sh', '-c', REPLACE, 'sh', file, copy], `cannot change ${file}`, {
      OLD: btoa(from),
      NEW: btoa(to),
    });
  await replace(before, after, original);
  const read = await readDrbdResources(context, name);
  const [changed] = read.ok ? read.value : [];
  if (changed === undefined || changed.safety?.gaps !== undefined) {
    await replace(after, before, '');
    throw new Error(
      `drbdadm rejects them in ${file}; add "fencing ${DRBD_GUARD_POLICY}" and the handlers yourself`,
    );
  }
  await keepKnownResource(context, changed);
  context.log('warning', describeDrbdGuardRecord(record));
  return changed;
}

/** The comment has no date, so that files that were equal on both nodes stay equal. */
function withSettings(text: string, name: string, { settings }: DrbdGuardPlan): string {
  const edited = settings.reduceRight((result, setting) => {
    const next = setDrbdOption(result, name, setting);
    if (!next.ok) throw new Error(next.fault);
    return next.value;
  }, text);
  const comment = `# Holdfast has completed the fencing settings of ${name}; see crm explain for its resource.\n`;
  return edited.includes(comment) ? edited : `${edited.replace(/\n?$/, '\n')}${comment}`;
}

/**
 * Uses `drbdsetup`, because `drbdadm adjust` would also apply the administrator's unfinished edits. A primary without
 * its peer waits for the connection, because DRBD calls the handler only at the moment of a loss.
 */
async function activatePolicy(context: VolumeContext, resource: DrbdResource): Promise<void> {
  const record = await readGuardRecord(context);
  if (record?.isPending !== true) return;
  const isWanted = record.lines.includes(`fencing ${DRBD_GUARD_POLICY};`);
  const status = isWanted ? await readCopyStatus(context, resource) : undefined;
  if (status !== undefined) {
    if (status.role === 'Primary' && !isDrbdConnected(status)) return;
    const shown = await mustRun(context, ['drbdsetup', 'show', resource.name], 'drbdsetup failed');
    // DRBD 9 has the policy for each peer, and DRBD 8.4 for each attached disk.
    const targets = /^\s*node-id\s/m.test(shown)
      ? [...shown.matchAll(/_peer_node_id\s+(\d+)/g)].map(([, id = '']) => [
          'net-options',
          resource.name,
          id,
        ])
      : status.volumes
          .filter((each) => !isDrbdDiskLost(each))
          .map(({ minor }) => ['disk-options', String(minor)]);
    for (const target of targets)
      await mustRun(
        context,
        ['drbdsetup', ...target, `--fencing=${DRBD_GUARD_POLICY}`],
        `run drbdadm adjust ${resource.name}, because drbdsetup failed`,
      );
  }
  await writeRecord(context, { ...record, isPending: false });
}

async function mustRun(
  context: VolumeContext,
  command: readonly string[],
  problem: string,
  env?: Readonly<Record<string, string>>,
): Promise<string> {
  const ran = await context.run(command, env && { env });
  if (ran.code !== 0) throw new Error(`${problem}: ${describeFailedCommand(ran)}`);
  return ran.stdout;
}
