/**
 * The steps of a renumbering that run on each node. Every step can be repeated.
 *
 * No daemon may run with a mixture of old and new files. Both nodes therefore get a marker, which prevents the start,
 * before either is rewritten, and keep it until both have been rewritten.
 *
 * No node may fence its peer for being absent afterward. Both therefore lose the record that lets them resume alone
 * before either gets the marker. The daemons write a new record when they have met, so no setting has to be restored.
 */
import { existsSync } from 'node:fs';
import { mkdir, readFile, realpath, rm, stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { fail, ok, RENUMBER_MARKER_PATH, type Result, sha256 } from '@holdfast/base';
import { flushDirectory } from '@holdfast/base/replace-file';
import { encodeCibFile, readCibVersion, withAttributes } from '@holdfast/cib';
import { readWebSettings } from '@holdfast/web-settings';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';
import { clusterKeyPath } from '../../../host/cluster-key.ts';
import { writeHostFile } from '../../../host/replace-file.ts';
import { cancelRestartTimer } from '../../../host/restart-timer.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { isSystemdNode, startDaemonOfHost } from '../../../host/service.ts';
import { STATE_DIRECTORY } from '../../../host/stored-cib.ts';
import { readCrmStatus } from '../../../core/status.ts';
import { type AddressMapping, mapAddress } from './mapping.ts';
import {
  ADDRESS_AGENTS,
  findLeftovers,
  findNetworkErrors,
  findRefusals,
  findWarnings,
  presentAddresses,
} from './node-checks.ts';
import { type NodeChanges, planNodeChanges, readBytesAsText, resourcesOf } from './node-files.ts';
import type { StoredAddress } from './rewrite.ts';

export type NodeStep = 'inspect' | 'check' | 'stop' | 'block' | 'rewrite' | 'release' | 'start';

export type StepRequest = {
  readonly step: NodeStep;
  readonly node: string;
  readonly mapping: AddressMapping;
};

export type NodeInspection = {
  /** Equal on the nodes of one cluster. On another network, an address may belong to a node of another pair. */
  readonly identity: string;
  readonly daemon: 'stopped' | 'alone' | 'paired';
  /** The arguments of an unfinished renumbering. */
  readonly unfinished: string | undefined;
  readonly found: readonly StoredAddress[];
  /** The new floating addresses that must be in a subnet of the nodes. */
  readonly floating: readonly string[];
  /** The new replication addresses, which one of the nodes must have. */
  readonly endpoints: readonly string[];
  readonly present: readonly string[];
  readonly hasRingNames: boolean;
  readonly refusals: readonly string[];
  readonly warnings: readonly string[];
};

/** Holds the files as they were before the last renumbering. */
export const ORIGINALS_DIRECTORY = `${STATE_DIRECTORY}/before-renumber`;

const RESUME_RECORDS = [`${STATE_DIRECTORY}/resume.json`, 'run/holdfast/attributes.json'];

export function mappingText(mapping: AddressMapping): string {
  return mapping.map(({ text }) => text).join(' ');
}

export async function runNodeStep(
  shell: CrmShell,
  { step, node, mapping }: StepRequest,
): Promise<Result<unknown, string>> {
  const { root } = shell.options;
  const changes = await planNodeChanges(shell, mapping);
  if (!changes.ok) return changes;
  switch (step) {
    case 'inspect':
      return inspect(shell, changes.value);
    case 'check':
      return ok(await findNetworkErrors(shell, node, changes.value));
    case 'stop':
      return stop(shell, changes.value);
    case 'block':
      return block(shell, changes.value);
    case 'rewrite':
      return rewrite(root, changes.value);
    case 'release':
      await rm(join(root, RENUMBER_MARKER_PATH), { force: true });
      await flushDirectory(join(root, STATE_DIRECTORY));
      return ok(null);
    case 'start':
      return start(shell, node);
  }
}

/** The marker has the arguments in its first line, and the CIB's new epoch in its second. */
async function readMarker(root: string): Promise<readonly string[]> {
  return (await readBytesAsText(join(root, RENUMBER_MARKER_PATH)))?.split('\n') ?? [];
}

async function inspect(
  shell: CrmShell,
  changes: NodeChanges,
): Promise<Result<NodeInspection, string>> {
  const { root } = shell.options;
  const { mapping, found, cib } = changes;
  const status = await readCrmStatus(shell);
  if (!status.ok && status.fault.code !== 'unreachable') return fail(status.fault.message);
  const unmanaged = (status.ok ? status.value.found.nodes : [])
    .flatMap(({ running }) => running)
    .filter(({ isManaged }) => !isManaged)
    .map(
      ({ xmlId }) =>
        `${xmlId} is unmanaged or in maintenance, so it would not be stopped; let the cluster manage it first`,
    );
  return ok({
    identity: await clusterIdentity(changes),
    daemon: status.ok
      ? status.value.cluster.ring.members.length > 1
        ? 'paired'
        : 'alone'
      : 'stopped',
    unfinished: (await readMarker(root))[0],
    found,
    floating: resourcesOf(cib.root, ADDRESS_AGENTS).flatMap(({ parameters: { ip = '', nic } }) =>
      nic === undefined && mapAddress(mapping, ip) !== ip ? mapAddress(mapping, ip) : [],
    ),
    endpoints: changes.endpoints
      .flat()
      .filter((each) => mapAddress(mapping, each) !== each)
      .map((each) => mapAddress(mapping, each)),
    present: await presentAddresses(),
    hasRingNames: changes.own.conf.nodes.some(({ addresses }) =>
      addresses.some((each) => isIP(each) === 0),
    ),
    refusals: [...(await findRefusals(root, changes)), ...unmanaged],
    warnings: await findWarnings(root, changes),
  });
}

async function clusterIdentity({ own: { conf } }: NodeChanges): Promise<string> {
  const path = clusterKeyPath(conf);
  const key = path === undefined ? conf.totem.key : await readBytesAsText(path);
  return sha256(JSON.stringify([conf.totem.clusterName, key]));
}

/** Stops a daemon that is waiting for its address. One that responds may have resources, and is an error. */
async function stop(shell: CrmShell, changes: NodeChanges): Promise<Result<null, string>> {
  const { root } = shell.options;
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (status.ok || status.fault.code !== 'unreachable') return fail('holdfastd is still running');
  const active = await findLeftovers(root, changes);
  if (active.length > 0)
    return fail(`resources are active without the daemon: ${active.join(', ')}; stop them by hand`);
  if (isSystemdNode(root)) {
    const { code, stderr } = await runHostProgram('systemctl', ['stop', 'holdfast.service']);
    if (code !== 0) return fail(`cannot stop holdfast.service: ${stderr.trim()}`);
  }
  for (const path of RESUME_RECORDS) await rm(join(root, path), { force: true });
  await flushDirectory(join(root, STATE_DIRECTORY));
  return ok(null);
}

async function block(shell: CrmShell, changes: NodeChanges): Promise<Result<null, string>> {
  const { root } = shell.options;
  if ((await readMarker(root)).length === 0) {
    await rm(join(root, ORIGINALS_DIRECTORY), { recursive: true, force: true });
    const text = `${mappingText(changes.mapping)}\n${readCibVersion(changes.cib.root).epoch + 1}\n`;
    await writeHostFile(join(root, RENUMBER_MARKER_PATH), text, { mode: 0o600 });
  }
  await cancelRestartTimer(root);
  // A daemon may have been started since the previous step.
  return stop(shell, changes);
}

/** Each node keeps its term and raises its epoch by one, so the newer CIB still wins when they meet. */
async function rewrite(
  root: string,
  { mapping, files, cib, newCib }: NodeChanges,
): Promise<Result<null, string>> {
  const [text, planned] = await readMarker(root);
  if (text !== mappingText(mapping)) return fail('another crm cluster renumber is running');
  const epoch = String(Math.max(Number(planned), readCibVersion(newCib).epoch));
  const encoded = encodeCibFile({ term: cib.term, root: withAttributes(newCib, { epoch }) });
  await mkdir(join(root, ORIGINALS_DIRECTORY), { recursive: true, mode: 0o700 });
  for (const [path, content] of files) {
    await keepOriginal(root, path.slice(root.length), await readFile(path));
    const { mode, uid, gid } = await stat(path);
    await writeHostFile(await realpath(path), content, { mode: mode & 0o777, owner: { uid, gid } });
    // A new file has the SELinux label of its directory.
    if (root === '/') await runHostProgram('restorecon', [path]);
  }
  await keepOriginal(root, 'cib.xml', encodeCibFile(cib));
  for (const name of ['cib.last.xml', 'cib.xml'])
    await writeHostFile(join(root, STATE_DIRECTORY, name), encoded, { mode: 0o600 });
  return ok(null);
}

async function keepOriginal(root: string, name: string, content: string | Buffer): Promise<void> {
  const path = join(root, ORIGINALS_DIRECTORY, name);
  if (!existsSync(path)) await writeHostFile(path, content, { mode: 0o600 });
}

async function start(shell: CrmShell, node: string): Promise<Result<null, string>> {
  const { root } = shell.options;
  const web = await readWebSettings(root);
  if (isSystemdNode(root) && web.ok && web.value.enabled)
    for (const action of ['reset-failed', 'restart'])
      await runHostProgram('systemctl', ['--no-block', action, 'holdfast-web.service']);
  const started = await startDaemonOfHost(shell, node);
  return started.ok ? ok(null) : started;
}
