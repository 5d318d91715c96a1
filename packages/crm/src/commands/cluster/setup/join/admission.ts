/**
 * Handles the requests that a joining host sends to a member: describe the cluster, provide the files, and admit the
 * host.
 *
 * The member changes its own corosync.conf only while the new node is up and waiting. It rolls the change back if the
 * two nodes do not form a membership.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import {
  ARBITRATOR_CERTIFICATE_PATHS,
  type HostAddress,
  type SetupAnswers,
} from '@holdfast/bootstrap';
import {
  addConfLink,
  addConfNode,
  type CorosyncConf,
  describeConfFault,
  parseCorosyncConf,
  updateConfLink,
} from '@holdfast/corosync-conf';
import { readClusterFromXml } from '@holdfast/crm-status';
import { clusterKeyPath } from '../../../../host/cluster-key.ts';
import { catchHostFault } from '../../../../host/system-errors.ts';
import { type OwnCorosyncConf, readOwnCorosyncConf } from '../../../../host/corosync-file.ts';
import { fetchCib } from '../../../../core/cib/change.ts';
import { callDaemonFromShell, type CrmShell } from '../../../../core/shell.ts';
import { configuredFencingAnswers, isWatchdogNeeded } from '../fence/configured-fencing.ts';
import { fixedAddresses } from '../host.ts';
import { awaitMembers } from '../membership.ts';
import { answerSshRequest, type SshAnswers, type SshRequest } from '../ssh/requests.ts';
import { findSingleResources } from '../../../../host/cluster-units.ts';

export type NewMember = {
  readonly node: string;
  readonly addresses: readonly string[];
  /** The only member's addresses on links that the cluster does not have yet. Those of the new node end `addresses`. */
  readonly addedLinks?: readonly string[];
  /** Whether the node replaces one that is permanently lost. */
  readonly isReplacement: boolean;
  /** Whether this is a retry by a node that has already received its files. */
  readonly isRepeated: boolean;
};

export type AdmissionRequest =
  | { readonly kind: 'look' }
  | ({ readonly kind: 'prepare' } & NewMember)
  | ({ readonly kind: 'admit' } & NewMember)
  /**
   * Sent to every other member before `admit`, because all members must have the same file. The response contains the
   * old file.
   */
  | TakeConfRequest
  | SshRequest;

type TakeConfRequest = {
  readonly kind: 'take-conf';
  readonly conf: string;
  /**
   * Whether to reload the configuration. After a failed `admit`, this is set for the last member whose old file is
   * restored, so that the running configuration matches the files again.
   */
  readonly isReloaded?: boolean;
  /** If set, the member only checks whether it would accept the file, and returns its current one. */
  readonly isDry?: boolean;
};

export type AdmissionAnswers = SshAnswers & {
  readonly look: {
    readonly cluster: string;
    readonly node: string;
    readonly nodes: readonly { readonly name: string; readonly addresses: readonly string[] }[];
    readonly members: readonly string[];
    /** Setup answers for the new node, derived from the existing fence devices. */
    readonly known: SetupAnswers;
    /** Whether every node needs a watchdog. */
    readonly needsWatchdog: boolean;
    readonly hasArbitrator?: boolean;
    /** The systemd units that only the cluster may start. */
    readonly units: readonly string[];
    /** The member's own addresses that could become links. */
    readonly networks: readonly HostAddress[];
    /** Wall-clock time in milliseconds since the epoch. */
    readonly now: number;
  };
  readonly prepare: {
    readonly conf: string;
    /** The key in base64, or an empty string if there is no key file. */
    readonly key: string;
    /** Arbitrator certificates in base64, keyed by path relative to the root. Absent without an arbitrator. */
    readonly certificates?: Readonly<Record<string, string>>;
  };
  readonly admit: { readonly members: readonly string[] };
  readonly 'take-conf': { readonly conf: string };
};

export type AdmissionResult<Value> = Result<Value, string> & {
  /** Set if the new node did not join in time, which suggests a network problem between the hosts. */
  readonly isMembershipTimeout?: boolean;
};

/** Timeout for the new node to join the membership. The ring itself needs only a second or two. */
const MEET_MS = 30_000;
/** A reload is not possible during a membership change, so it is retried. */
const RELOAD_TRIES = 20;
const RELOAD_AGAIN_MS = 500;

export function answerAdmission(
  shell: CrmShell,
  request: AdmissionRequest,
): Promise<AdmissionResult<AdmissionAnswers[AdmissionRequest['kind']]>> {
  return catchHostFault(
    (): Promise<AdmissionResult<AdmissionAnswers[AdmissionRequest['kind']]>> => {
      switch (request.kind) {
        case 'look':
          return look(shell);
        case 'prepare':
          return prepare(shell, request);
        case 'admit':
          return admit(shell, request);
        case 'take-conf':
          return takeConf(shell, request);
        case 'ssh-identity':
        case 'ssh-trust':
        case 'ssh-revoke':
          return answerSshRequest(shell, request);
      }
    },
  );
}

async function look(shell: CrmShell): Promise<Result<AdmissionAnswers['look'], string>> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return fail(`the daemon is not responding; run crm cluster start on that host`);
  const file = await readOwnCorosyncConf(shell);
  if (!file.ok) return file;
  const read = await fetchCib(shell);
  if (!read.ok) return fail(read.fault.message);
  const { cluster, node, ring } = status.value;
  return ok({
    cluster,
    node,
    nodes: file.value.conf.nodes.map(({ name, addresses }) => ({ name, addresses })),
    members: ring.members,
    known: configuredFencingAnswers(read.value.cib),
    needsWatchdog: isWatchdogNeeded(read.value.cib),
    hasArbitrator: status.value.quorum.device !== null,
    units: findSingleResources(read.value.cib).units,
    networks: fixedAddresses(readClusterFromXml(read.value.cib, shell.io.now())),
    now: shell.io.now(),
  });
}

async function prepare(
  shell: CrmShell,
  newcomer: NewMember,
): Promise<Result<AdmissionAnswers['prepare'], string>> {
  const planned = await planConf(shell, newcomer);
  if (!planned.ok) return planned;
  const { conf, grown } = planned.value;
  const path = clusterKeyPath(conf);
  const key = path === undefined ? '' : (await readFile(path)).toString('base64');
  if (conf.quorum.device === undefined) return ok({ conf: grown, key });
  const certificates: Record<string, string> = {};
  for (const place of ARBITRATOR_CERTIFICATE_PATHS) {
    const file = join(shell.options.root, place);
    if (existsSync(file)) certificates[place] = await readFile(file, 'base64');
  }
  return ok({ conf: grown, key, certificates });
}

/** Returns this member's corosync.conf together with a version that includes the new node. */
async function planConf(
  shell: CrmShell,
  newcomer: NewMember,
): Promise<Result<OwnCorosyncConf & { readonly grown: string }, string>> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return own;
  const { node, addresses, isReplacement, isRepeated } = newcomer;
  const { conf, text } = own.value;
  const known = conf.nodes.find(({ name }) => sameNodeName(name, node));
  const names = conf.nodes.map(({ name }) => name).join(', ');
  if (known === undefined) {
    if (isReplacement) return fail(`there is no node ${node} to replace; the nodes are ${names}`);
    const grown = withNewNode(own.value, newcomer);
    return grown.ok ? ok({ ...own.value, grown: grown.value }) : grown;
  }
  if (isReplacement || isRepeated) {
    const obstacle = await obstacleToPlace(shell, known, newcomer);
    if (obstacle !== undefined) return fail(obstacle);
  } else {
    return fail(nameInUseText(node));
  }
  let grown = text;
  for (const [link, address] of addresses.entries()) {
    const changed = updateConfLink(grown, link, new Map([[known.name, address]]), new Map());
    if (!changed.ok) return changed;
    grown = changed.value;
  }
  return ok({ ...own.value, grown });
}

function withNewNode(
  { conf, text }: OwnCorosyncConf,
  { node, addresses, addedLinks = [] }: NewMember,
): Result<string, string> {
  let linked = text;
  for (const address of addedLinks) {
    const added = addConfLink(linked, new Map([[conf.nodes[0]?.name ?? '', address]]), new Map());
    if (!added.ok) return added;
    linked = added.value.text;
  }
  return addConfNode(linked, { addresses, name: node });
}

/**
 * Returns the reason why the host cannot use this node name, or undefined if it can. Two machines with the same name
 * would both act as that node, and another host may have joined while a setup was interrupted.
 */
async function obstacleToPlace(
  shell: CrmShell,
  { name: node, addresses }: CorosyncConf['nodes'][number],
  newcomer: NewMember,
): Promise<string | undefined> {
  // A host that already has its files and uses the old node's addresses joins the ring before it is admitted.
  if (newcomer.isRepeated && addresses.join(',') === newcomer.addresses.join(',')) return undefined;
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const read = await fetchCib(shell);
  if (!status.ok || !read.ok) return 'the cluster is not responding';
  if (status.value.ring.members.includes(node))
    return newcomer.isReplacement
      ? `${node} is a cluster member; only a lost node can be replaced`
      : `${node} is already a cluster member at ${addresses.join(', ')}; give this host another name (--node NAME)`;
  const seen = readClusterFromXml(read.value.cib, shell.io.now()).nodes;
  return seen.find(({ name }) => name === node)?.isUnclean === true
    ? `${node} is not confirmed off; make sure that it is off, then run this command on a cluster member: crm fence confirm ${node}`
    : undefined;
}

async function admit(
  shell: CrmShell,
  newcomer: NewMember,
): Promise<AdmissionResult<AdmissionAnswers['admit']>> {
  const planned = await planConf(shell, { ...newcomer, isRepeated: true });
  if (!planned.ok) return planned;
  const { path, text, grown } = planned.value;
  const replaced = await replaceConf(shell, path, grown);
  const met = replaced.ok ? await awaitMembers(shell, [newcomer.node], MEET_MS) : replaced;
  if (met.ok) return ok({ members: met.value.ring.members });
  const failed = { ...met, isMembershipTimeout: replaced.ok };
  if (grown === text) return failed;
  // The ring refuses to reload while other members still have the new file. The last member to be rolled back triggers
  // the reload.
  const back = await catchHostFault(async () => ok(await replaceConf(shell, path, text)));
  if (back.ok) return failed;
  const fault = `${met.fault}; ${newcomer.node} could not be removed from that member's corosync.conf: ${back.fault}`;
  return { ...failed, fault };
}

/** Writes the file and reloads. Every member rereads its file, and either all or none of them apply it. */
async function replaceConf(
  shell: CrmShell,
  path: string,
  text: string,
): Promise<Result<void, string>> {
  await shell.io.replaceFile(path, text);
  return reloadConf(shell);
}

async function reloadConf(shell: CrmShell): Promise<Result<void, string>> {
  const { user } = shell.options;
  for (let tries = 1; ; tries += 1) {
    const answer = await callDaemonFromShell(shell, 'corosync.reload', { dry: false, user });
    if (answer.ok) return ok(undefined);
    if (answer.fault.code !== 'not-ready' || tries >= RELOAD_TRIES)
      return fail([answer.fault.message, ...(answer.fault.details ?? [])].join(' '));
    await sleep(RELOAD_AGAIN_MS);
  }
}

async function takeConf(
  shell: CrmShell,
  { conf, isReloaded = false, isDry = false }: TakeConfRequest,
): Promise<Result<AdmissionAnswers['take-conf'], string>> {
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return own;
  const { path, text } = own.value;
  const obstacle = obstacleToConf(own.value, conf);
  if (obstacle !== undefined) return fail(obstacle);
  if (isDry) return ok({ conf: text });
  // A member whose disk is full still has its old file, and does not need to rewrite it.
  if (conf !== text) await shell.io.replaceFile(path, conf);
  const reloaded = isReloaded ? await reloadConf(shell) : ok(undefined);
  return reloaded.ok ? ok({ conf: text }) : reloaded;
}

/** Rejects a file from a different cluster, so that a host contacted by mistake keeps its own corosync.conf. */
function obstacleToConf({ path, conf: own }: OwnCorosyncConf, text: string): string | undefined {
  const given = parseCorosyncConf(text, path);
  if (!given.ok) return given.fault.map(describeConfFault).join(' ');
  const { clusterName } = own.totem;
  const isSame =
    given.value.totem.clusterName === clusterName &&
    (hasNodesOf(given.value, own) || hasNodesOf(own, given.value));
  const names = own.nodes.map(({ name }) => name).join(', ');
  return isSame
    ? undefined
    : `it belongs to another cluster, ${clusterName ?? 'unnamed'} (${names})`;
}

function hasNodesOf({ nodes }: CorosyncConf, other: CorosyncConf): boolean {
  return other.nodes.every(({ name }) => nodes.some((each) => sameNodeName(each.name, name)));
}

export function nameInUseText(node: string): string {
  return `the cluster already has a node ${node}: choose another name (--node NAME), or use --replace ${node} if this host replaces it`;
}
