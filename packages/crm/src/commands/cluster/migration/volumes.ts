/** What the migration and its rollback mean for the files of DRBD. */
import { readFile, stat } from 'node:fs/promises';
import { formatAgentName, errorMessage } from '@holdfast/base';
import { configuredVolumes, readConfiguration, type XmlElement } from '@holdfast/cib';
import {
  describeDrbdGuardFailure,
  describeDrbdGuardLines,
  DRBD_GUARD_REASON,
  type DrbdHost,
  formatDrbdSetting,
  inspectDrbdGuard,
  readDrbdGuardRecord,
  readDrbdResources,
  withDrbdConf,
} from '@holdfast/drbd';
import { writeHostFile } from '../../../host/replace-file.ts';

/** Returns a message for each volume whose file the cluster will change, or would need to. */
export async function volumeDifferences(
  local: DrbdHost,
  cib: XmlElement,
  node: string,
): Promise<readonly string[]> {
  const { configuration } = readConfiguration(cib);
  const clusterNodes = configuration.nodes.map(({ name }) => name);
  const messages: string[] = [];
  for (const { agent, name, file, hasOneInstance } of configuredVolumes(configuration)) {
    if (formatAgentName(agent) !== 'ocf:linbit:drbd' || hasOneInstance) continue;
    messages.push(
      ...(await describeVolume(withDrbdConf(local, file), name, { node, clusterNodes })),
    );
  }
  return messages;
}

async function describeVolume(
  host: DrbdHost,
  name: string,
  cluster: Parameters<typeof inspectDrbdGuard>[2],
): Promise<readonly string[]> {
  const read = await readDrbdResources(host, name);
  if (!read.ok) return [`the fencing settings of ${name} were not checked: ${read.fault}`];
  const [resource] = read.value;
  if (resource === undefined) return [];
  const { linkAdvice } = resource;
  const link = linkAdvice === undefined ? [] : [`${linkAdvice} after the migration`];
  const plan = await inspectDrbdGuard(host, resource, cluster);
  if (!plan.ok && resource.safety?.gaps?.isWorking === true) return link;
  if (!plan.ok)
    return [
      ...link,
      `${describeDrbdGuardFailure(name, plan.fault)}. Until then, it will not fail over`,
    ];
  if (plan.value === undefined) return link;
  const added = describeDrbdGuardLines(plan.value.settings.map(formatDrbdSetting));
  return [
    ...link,
    `the cluster will keep a copy of ${plan.value.file}, and add ${added} to ${name}, ${DRBD_GUARD_REASON}`,
  ];
}

/** Makes the handlers that the cluster has added call Pacemaker's commands. The volumes stay guarded. */
export async function releaseVolumeHandlers(
  root: string,
  cib: XmlElement,
): Promise<readonly string[]> {
  const messages: string[] = [];
  // This encoding keeps every byte.
  const read = (path: string): Promise<string> => readFile(path, 'latin1');
  for (const { name } of configuredVolumes(readConfiguration(cib).configuration)) {
    const record = await readDrbdGuardRecord(read, name, root);
    if (record === undefined) continue;
    const { file, lines } = record;
    try {
      const text = lines.reduce(
        (result, line) =>
          result.replaceAll(line, () => line.replace(/[^\s"]*\/holdfast-exec /, '')),
        await read(file),
      );
      const { uid, gid, mode } = await stat(file);
      const rights = { mode: mode & 0o777, owner: { uid, gid } };
      await writeHostFile(file, Buffer.from(text, 'latin1'), rights);
      messages.push(`${file} keeps the fencing settings of ${name}, which now use Pacemaker`);
    } catch (cause) {
      messages.push(`remove holdfast-exec from the handlers in ${file}: ${errorMessage(cause)}`);
    }
  }
  return messages;
}
