/** Decides which settings both ends of a replication link get, and how each node activates them. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  compareGenerations,
  DRBD_DIGEST,
  DRBD_LINK_OPTIONS,
  type DrbdLink,
  type DrbdSetting,
  findDrbdProblems,
  findMissingDrbdTuning,
  formatDrbdSetting,
  isDrbdConnected,
  isDrbdDiskLost,
  isDrbdInSync,
  isDrbdVerifying,
  parseDrbdLink,
  setDrbdAddress,
  setDrbdOption,
} from '@holdfast/drbd';
import { describeTwoPrimaries } from '../text.ts';
import type { LinkFacts } from './inspect.ts';

export type LinkRequest = {
  readonly resource: string;
  /** Used if neither node has a secret, or if all users can read the one in the resource's file. */
  readonly newSecret: string;
  /** The new address of each node. Empty if the network stays. */
  readonly addresses: ReadonlyMap<string, string>;
};

/**
 * How a node activates its new file.
 *
 * - `none`: the resource is down.
 * - `options`: the connection stays open.
 * - `listen`: the node is disconnected, and its peer's resource is down.
 * - `reconnect`: both nodes are disconnected.
 * - `lead` and `follow`: the standby closes a working connection, and the primary waits for that.
 */
export type Activation = 'none' | 'options' | 'listen' | 'reconnect' | 'lead' | 'follow';

export type LinkChange = Pick<LinkFacts, 'node' | 'file' | 'exposedFiles'> & {
  readonly text: string;
  /** The statements that change. They may include the secret. */
  readonly settings: readonly string[];
  readonly activation: Activation;
  /** Whether only root may read the new file. Otherwise, the file keeps its mode. */
  readonly isRestricted: boolean;
};

/** Returns a change for each node that needs one. */
export type LinkPlanner = (pair: Pair) => Result<readonly LinkChange[], string>;

type Pair = readonly [LinkFacts, LinkFacts];
type Target = Pick<LinkRequest, 'resource' | 'addresses'>;
type Options = DrbdLink['options'];

/** Returns a change for each node, or none if files and kernels already agree. */
export function planLink(
  [one, other]: Pair,
  request: LinkRequest,
): Result<readonly LinkChange[], string> {
  const { resource } = request;
  const pair: Pair = other.status?.role === 'Primary' ? [other, one] : [one, other];
  const unfit = findObstacle(pair, request);
  if (unfit !== undefined) return fail(unfit);
  const options = withoutExposedSecret(pair, request, chooseOptions(pair, request.newSecret));
  const reconnects = pair.some((each) => needsNewConnection(each, request));
  const obstacle = reconnects ? findReconnectionObstacle(pair) : undefined;
  if (obstacle !== undefined)
    return fail(
      `${resource} needs a new connection, but ${obstacle}; see crm volume status ${resource}`,
    );
  const changes: LinkChange[] = [];
  for (const facts of pair) {
    const { node, file, exposedFiles, configured } = facts;
    const settings = linkSettings(configured, options);
    const edited = editFile(facts, pair, settings, request);
    if (!edited.ok) return fail(describeEditError(facts, edited.fault));
    changes.push({
      node,
      file,
      exposedFiles,
      ...edited.value,
      activation: activationOf(facts, pair, reconnects),
      isRestricted: true,
    });
  }
  const isComplete =
    changes.every(({ settings, exposedFiles }) => settings.length + exposedFiles.length === 0) &&
    pair.every(
      ({ status, active }) => status === undefined || missingOptions(active, options).length === 0,
    );
  return ok(isComplete && !reconnects ? [] : changes);
}

/** Returns the changes that add the missing authentication, timers and rates. They never open or close a connection. */
export function planMissingSettings(
  pair: Pair,
  resource: string,
  newSecret: string,
): Result<readonly LinkChange[], string> {
  const target = { resource, addresses: new Map<string, string>() };
  const changes: LinkChange[] = [];
  const options = chooseOptions(pair, newSecret);
  for (const facts of pair) {
    const { node, file, configured, active } = facts;
    const unset = new Map([...options].filter(([option]) => !configured.options.has(option)));
    const settings = [
      ...linkSettings(configured, unset),
      ...findMissingDrbdTuning(configured.tuning, active.tuning),
    ];
    if (settings.length === 0 || !configured.isDirectPair) continue;
    const edited = editFile(facts, pair, settings, target);
    if (!edited.ok) return fail(describeEditError(facts, edited.fault));
    const activation = activationOf(facts, pair, false);
    changes.push({
      node,
      file,
      ...edited.value,
      activation,
      exposedFiles: [],
      isRestricted: unset.has('shared-secret'),
    });
  }
  if (changes.length === 0) return ok([]);
  const obstacle = findObstacle(pair, target) ?? findTuningObstacle(pair, target);
  return obstacle === undefined ? ok(changes) : fail(obstacle);
}

function findTuningObstacle(pair: Pair, target: Target): string | undefined {
  const { resource } = target;
  for (const facts of pair) {
    const { node, status, file } = facts;
    if (status === undefined) continue;
    if (isStandAlone(facts))
      return `${resource} is StandAlone on ${node}; first connect the copies (see crm volume status ${resource})`;
    if (needsNewConnection(facts, target))
      return `${node}: ${file.path} has a change that would close the connection; apply or revert it first (see drbdadm --dry-run adjust ${resource})`;
    if (findDrbdProblems(status).some(({ kind }) => kind === 'suspended'))
      return `I/O on ${resource} is suspended on ${node}; see crm volume status ${resource}`;
  }
  return undefined;
}

function findObstacle(pair: Pair, target: Target): string | undefined {
  return (
    findUnfitDefinition(pair, target) ??
    findDiskChange(pair, target.resource) ??
    findMigration(pair, target.resource)
  );
}

function describeEditError({ node, file }: LinkFacts, error: string): string {
  return `${node}: ${file.path}: ${error}; edit the file by hand`;
}

function findUnfitDefinition(pair: Pair, { resource, addresses }: Target): string | undefined {
  if (pair.some(({ configured }) => !configured.isDirectPair))
    return `${resource} involves more hosts than the two nodes, and a change would lock them out; edit the files of all hosts by hand`;
  const implicit = pair.find(
    ({ configured, file }) =>
      configured.hasNodeIds && !parseDrbdLink(file.text, resource).hasNodeIds,
  );
  if (implicit !== undefined && addresses.size > 0)
    return `${implicit.node}: ${implicit.file.path} has no node-id, so DRBD 9 may assign other IDs to new addresses; first add those that drbdadm dump ${resource} shows`;
  const [own = '', peer = ''] = pair.map(({ configured }) =>
    [...new Set(configured.endpoints)].sort().join(' and '),
  );
  return own === peer || addresses.size > 0
    ? undefined
    : `${resource} has the addresses ${own} on ${pair[0].node}, but ${peer} on ${pair[1].node}; choose with crm volume secure ${resource} --replication-network`;
}

/** `drbdadm adjust` would attach a failed disk again, or one that an administrator has entered in the file. */
function findDiskChange(pair: Pair, resource: string): string | undefined {
  for (const { node, status, pending, file } of pair) {
    if (status?.volumes.some(isDrbdDiskLost) === true)
      return `${node} has lost its disk; first run crm volume replace-disk ${resource} --node ${node}`;
    if (pending.some((each) => /^(attach|detach|down|(new|del)-minor)$/.test(each)))
      return `${node}: ${file.path} names other disks than those in use; apply or revert that change first (see drbdadm --dry-run adjust ${resource})`;
  }
  return undefined;
}

/** `drbdadm adjust` would try to withdraw the permission for two primaries, which a migration sets only at run time. */
function findMigration(pair: Pair, resource: string): string | undefined {
  const isPermanent = pair.some(({ file }) =>
    /^[^#\n]*allow-two-primaries(?!\s+no)/m.test(file.text),
  );
  return !isPermanent && pair.every(({ status }) => status?.role === 'Primary')
    ? describeTwoPrimaries(resource)
    : undefined;
}

function isStandAlone({ status }: Pick<LinkFacts, 'status'>): boolean {
  return status?.peers.some(({ connection }) => connection === 'StandAlone') === true;
}

/** An existing value is kept, so a repeated run completes an interrupted one with the same secret. */
function chooseOptions(pair: Pair, newSecret: string): Options {
  const links = [...pair.map(({ configured }) => configured), ...pair.map(({ active }) => active)];
  return new Map(
    DRBD_LINK_OPTIONS.map((option) => [
      option,
      links.flatMap(({ options }) => options.get(option) ?? [])[0] ??
        (option === 'shared-secret' ? newSecret : DRBD_DIGEST),
    ]),
  );
}

/** Like the parser's words, each value already has DRBD's escapes. */
function linkSettings(link: DrbdLink, wanted: Options): readonly DrbdSetting[] {
  return missingOptions(link, wanted).map(([option, value]) => ({
    section: 'net',
    option,
    value: `"${value}"`,
  }));
}

/** Restricting the file would not make its secret unknown again. */
function withoutExposedSecret(
  pair: Pair,
  { resource, newSecret }: LinkRequest,
  options: Options,
): Options {
  const isExposed = pair.some(
    ({ file, exposedFiles }) =>
      exposedFiles.includes(file.path) &&
      parseDrbdLink(file.text, resource).options.has('shared-secret'),
  );
  return isExposed ? new Map(options).set('shared-secret', newSecret) : options;
}

function missingOptions(link: DrbdLink, wanted: Options): readonly (readonly [string, string])[] {
  return [...wanted].filter(([option, value]) => link.options.get(option) !== value);
}

function needsNewConnection(
  { status, active, pending }: LinkFacts,
  { addresses }: Target,
): boolean {
  if (status === undefined) return false;
  const inUse = active.endpoints.map((each) => each.replace(/:\d+$/, ''));
  return (
    isStandAlone({ status }) ||
    [...addresses.values()].some((each) => !inUse.includes(each)) ||
    pending.some((each) => /^(disconnect|(new|del)-(path|peer))$/.test(each))
  );
}

function findReconnectionObstacle(pair: Pair): string | undefined {
  if (pair.every(({ status }) => status?.role === 'Primary')) return 'both nodes are primary';
  // With an after-sb policy, connecting would discard the writes of one node.
  if (compareGenerations(pair[0].generations, pair[1].generations) === 'diverged')
    return 'the copies are in split brain';
  if (pair.some(isStandAlone) && pair.some(({ status }) => status === undefined))
    return 'one copy is down, so a split brain cannot be ruled out';
  for (const { node, status } of pair) {
    if (status === undefined) continue;
    if (status.suspended !== undefined) return `I/O is suspended on ${node}`;
    if (isDrbdVerifying(status)) return 'a verification is in progress';
    if (isDrbdConnected(status) && !isDrbdInSync(status)) return 'the copies are not in sync';
  }
  return undefined;
}

function activationOf(facts: LinkFacts, pair: Pair, reconnects: boolean): Activation {
  if (facts.status === undefined) return 'none';
  if (!reconnects) return 'options';
  const statuses = pair.flatMap(({ status }) => status ?? []);
  if (statuses.length < pair.length) return 'listen';
  if (!statuses.every(isDrbdConnected)) return 'reconnect';
  return facts === pair[0] ? 'follow' : 'lead';
}

function editFile(
  { file }: LinkFacts,
  pair: Pair,
  options: readonly DrbdSetting[],
  { resource, addresses }: Target,
): Result<Pick<LinkChange, 'text' | 'settings'>, string> {
  let { text } = file;
  const settings = options.map(formatDrbdSetting);
  // Each new option becomes the first one of its section.
  for (const option of options.toReversed()) {
    const edited = setDrbdOption(text, resource, option);
    if (!edited.ok) return edited;
    text = edited.value;
  }
  for (const { node, host } of pair) {
    const address = addresses.get(node);
    if (address === undefined) continue;
    const edited = setDrbdAddress(text, { resource, host }, address);
    if (!edited.ok) return edited;
    if (edited.value !== text)
      settings.push(`address ${address};  # of ${host}, with the same port`);
    text = edited.value;
  }
  return ok({ text, settings });
}
