/** Adds an IP address to an interface and announces it to the other hosts on the network. */
import { isIPv6 } from 'node:net';
import { failed, notRunning, OCF, type Outcome, success, withWarnings } from '@holdfast/agent';
import { announce, inUse, isAnnouncementDue } from './announcements.ts';
import { type HandoverContext, isHandedOver, publishRelease, withdrawRelease } from './handover.ts';
import {
  findInterface,
  findInterfaceFor,
  type HostAddress,
  type HostNetwork,
  hostPrefix,
  readHostNetwork,
} from './host-addresses.ts';
import { removeAddress, setAddress } from './ip-commands.ts';
import { hasLink, waitForLink } from './link.ts';
import { forgetLoan, isContested, readLoan } from './loan.ts';
import { checkForConflict, type ConflictCheck, needsConflictCheck } from './neighbours.ts';
import { type AddressPlace, copiesOfResource, findNodeClaim } from './ownership.ts';
import {
  type AddressRecord,
  adoptAddress,
  currentInterfaceName,
  readRecord,
  storeRecord,
} from './record.ts';
import { describeMissingSubnet, findSubnetError } from './subnet.ts';

export type AddressSettings = AddressPlace & {
  /** Duration of the check for a duplicate address; 0 disables the check. */
  readonly conflictMs: number;
  readonly announceEveryMs: number;
  readonly watchesLink: boolean;
  /** Whether an IPv6 address may be chosen as the source of outgoing connections. */
  readonly isSource: boolean;
};

type Context = HandoverContext & {
  readonly isProbe: boolean;
  readonly meta: Readonly<Record<string, string>>;
};

type Found = {
  readonly network: HostNetwork;
  readonly record: AddressRecord | undefined;
  readonly copies: readonly HostAddress[];
};

/** Maximum wait for IPv6 duplicate address detection, which takes the kernel about a second. */
const TENTATIVE_MS_MAX = 4000;
const TENTATIVE_POLL_MS = 100;
/** How long the result of a check for a duplicate is trusted: twice the default `announce_interval`. */
const CHECK_AGE_MS_MAX = 120_000;

/**
 * Finds the resource's address on this node. If a record exists, the address is known not to be a node's own address,
 * so monitors skip that check. A loan is not the resource until a start has adopted it.
 */
async function findResource(context: Context, settings: AddressSettings): Promise<Found> {
  const network = await readHostNetwork(context);
  if ((await readLoan(context))?.ip === settings.ip)
    return { network, record: undefined, copies: [] };
  const stored = await readRecord(context, settings.ip);
  const record = stored && { ...stored, nic: currentInterfaceName(network, stored) };
  const copies = copiesOfResource(network, settings, record?.nic);
  const isClaimed =
    copies.length > 0 &&
    record === undefined &&
    (await findNodeClaim(context, network, settings)) !== undefined;
  return { network, record, copies: isClaimed ? [] : copies };
}

export async function validateAddress(
  context: Context,
  settings: AddressSettings,
): Promise<Outcome> {
  const error = await findSettingsError(context, await readHostNetwork(context), settings);
  return error === undefined ? success : failed(error, OCF.notConfigured);
}

/** Monitor and stop skip these checks, so that they still find and remove an address that was added earlier. */
async function findSettingsError(
  context: Context,
  network: HostNetwork,
  settings: AddressSettings,
): Promise<string | undefined> {
  return findSubnetError(network, settings) ?? (await findNodeClaim(context, network, settings));
}

export async function startAddress(context: Context, settings: AddressSettings): Promise<Outcome> {
  const { ip } = settings;
  const [isTakeover, network] = await Promise.all([
    defersCheck(context, settings),
    readHostNetwork(context),
  ]);
  const copies = copiesOfResource(network, settings, undefined);
  const [present] = copies;
  const [error, nic] = await Promise.all([
    findSettingsError(context, network, settings),
    present?.nic ?? settings.nic ?? findInterfaceFor(context, network, ip),
  ]);
  if (error !== undefined) return failed(error, OCF.notConfigured);
  const stray = network.addresses.find(
    (each) => each.ip === ip && each.nic !== 'lo' && !copies.includes(each),
  );
  if (stray !== undefined)
    return failed(
      `${ip} is already configured on ${stray.nic} of this node; remove it, or set nic=${stray.nic}`,
    );
  if (nic === undefined) return failed(describeMissingSubnet(network, ip), OCF.notInstalled);
  if (findInterface(network, nic) === undefined)
    return failed(`interface ${nic} does not exist on this node`, OCF.notInstalled);
  if (settings.watchesLink && !(await waitForLink(context, nic)))
    return failed(`${nic} has no link`);

  const outcome = await addAddress(context, { ...settings, nic, isTakeover }, network, present);
  if (outcome.code === OCF.ok) await forgetLoan(context, ip);
  return outcome;
}

async function defersCheck(context: Context, settings: AddressSettings): Promise<boolean> {
  return (
    isContested(context) || (usesHandover(context, settings) && isHandedOver(context, settings.ip))
  );
}

/** No monitor can repeat the kernel's check of an IPv6 address, so only a hot standby gives that up for speed. */
function usesHandover({ meta }: Context, { ip, conflictMs }: AddressSettings): boolean {
  return needsConflictCheck(ip, conflictMs) || (conflictMs > 0 && meta['loan'] !== undefined);
}

/** Without fencing, both nodes start the address of a hot standby during a split, so its check is disabled. */
function skipsDetection(
  { meta }: Context,
  { conflictMs, isTakeover }: AddressSettings & { readonly isTakeover: boolean },
): boolean {
  return isTakeover || (conflictMs === 0 && meta['loan'] !== undefined);
}

async function addAddress(
  context: Context,
  settings: AddressSettings & { readonly nic: string; readonly isTakeover: boolean },
  network: HostNetwork,
  present: HostAddress | undefined,
): Promise<Outcome> {
  const { ip, nic } = settings;
  const isUsable = present !== undefined && !present.hasConflict;
  // The kernel does not repeat duplicate address detection for an address that is already configured.
  if (present !== undefined && !isUsable) await removeAddress(context, present);
  const check: ConflictCheck = settings.isTakeover
    ? { kind: 'deferred' }
    : await checkForConflict(context, network, { ip, nic }, settings.conflictMs);
  if (check.kind === 'conflict' && !isUsable) return failed(inUse(ip, check.host));
  const prefix = isUsable ? present.prefix : (settings.prefix ?? hostPrefix(ip));
  const fault =
    (await setAddress(context, settings, { nic, prefix }, skipsDetection(context, settings))) ??
    (isIPv6(ip) ? await waitUntilUnique(context, ip, nic) : undefined);
  if (fault === undefined)
    return withWarnings(success, await announce(context, network, { ip, nic }, check));
  await removeAddress(context, { ip, nic, prefix, peer: undefined });
  return failed(fault);
}

export async function stopAddress(context: Context, settings: AddressSettings): Promise<Outcome> {
  const { copies, record } = await findResource(context, settings);
  const [, fault] = await Promise.all([
    copies.length > 0 &&
      usesHandover(context, settings) &&
      isKnownToBeUnique(context, record) &&
      publishRelease(context, settings.ip),
    removeCopies(context, settings, { copies, record }),
  ]);
  if (fault !== undefined) {
    await withdrawRelease(context);
    return failed(fault);
  }
  await storeRecord(context, undefined);
  return success;
}

/** Returns true if a recent check found no other host with the address. Otherwise, the next node checks first. */
function isKnownToBeUnique(context: Context, record: AddressRecord | undefined): boolean {
  return (
    record?.warnings.length === 0 &&
    record.isCheckDeferred !== true &&
    context.monotonicNow() - record.announcedAtMs <= CHECK_AGE_MS_MAX
  );
}

/** Returns an error message if a copy remains. */
async function removeCopies(
  context: Context,
  settings: AddressSettings,
  { copies, record }: Omit<Found, 'network'>,
): Promise<string | undefined> {
  if (copies.length === 0) return undefined;
  const faults = [];
  for (const copy of copies) faults.push(await removeAddress(context, copy));
  // Check the kernel's state instead of the exit code, because the address may have been removed or added again in
  // the meantime.
  const [left] = copiesOfResource(await readHostNetwork(context), settings, record?.nic);
  if (left === undefined) return undefined;
  return `could not remove ${left.ip} from ${left.nic}: ${faults.find(Boolean) ?? 'another program added it again'}`;
}

export async function monitorAddress(
  context: Context,
  settings: AddressSettings,
): Promise<Outcome> {
  const { ip, nic: wanted } = settings;
  const { network, record, copies } = await findResource(context, settings);
  const present = copies.find(({ nic }) => nic === wanted) ?? copies[0];
  if (present === undefined) return monitorMissing(context, settings, { network, record });
  const { nic } = present;
  if (record === undefined) await adoptAddress(context, network, present);
  if (wanted !== undefined && nic !== wanted)
    return failed(`${ip} is on ${nic} instead of ${wanted}`);
  if (present.hasConflict) return failed(inUse(ip, 'another host'));
  if (context.isProbe) return withWarnings(success, record?.warnings ?? []);
  return maintainAddress(context, settings, { network, record }, present);
}

/**
 * Adds the address again if another program, such as a network manager, has removed it. The daemon sets `restore` only
 * while it manages the resource and expects it to run here.
 */
async function monitorMissing(
  context: Context,
  settings: AddressSettings,
  { network, record }: Omit<Found, 'copies'>,
): Promise<Outcome> {
  if (context.isProbe) return notRunning();
  const missing = `${settings.ip} is no longer on its interface`;
  if (context.meta['restore'] !== 'true' || record === undefined) return notRunning(missing);
  const { nic } = record;
  if (findInterface(network, nic) === undefined) return notRunning(missing);
  // The check for a duplicate needs the link.
  if (!(await hasLink(context, nic))) return reportDeadLink(settings, nic);
  context.log('warning', `${missing}; adding it to ${nic} again`);
  return addAddress(
    context,
    { ...settings, nic, isTakeover: isContested(context) },
    network,
    undefined,
  );
}

function reportDeadLink({ watchesLink }: AddressSettings, nic: string): Outcome {
  const message = `${nic} has no link`;
  return watchesLink ? failed(message) : withWarnings(success, [{ code: 'link-down', message }]);
}

/** Checks the link, and repeats the announcement and the conflict check when they are due. */
async function maintainAddress(
  context: Context,
  settings: AddressSettings,
  { network, record }: Omit<Found, 'copies'>,
  present: HostAddress,
): Promise<Outcome> {
  const { ip, isSource, conflictMs } = settings;
  const { nic } = present;
  if (!(await hasLink(context, nic))) return reportDeadLink(settings, nic);
  if (isIPv6(ip) && present.isDeprecated === isSource) await setAddress(context, settings, present);
  // A check that must be deferred again is no reason to announce.
  const known = record && isContested(context) ? { ...record, isCheckDeferred: false } : record;
  if (!(await isAnnouncementDue(context, settings, known))) return success;
  const found: ConflictCheck = isContested(context)
    ? { kind: 'deferred' }
    : await checkForConflict(context, network, { ip, nic }, conflictMs);
  const check: ConflictCheck = mayBeLoan(context, found, record) ? { kind: 'deferred' } : found;
  return withWarnings(success, await announce(context, network, { ip, nic }, check));
}

/** A node that was frozen may not know yet that its address is borrowed, so the next monitor must confirm a conflict. */
function mayBeLoan(
  { meta }: Context,
  { kind }: ConflictCheck,
  record: AddressRecord | undefined,
): boolean {
  const isFirst = record?.isCheckDeferred !== true && record?.warnings.length === 0;
  return kind === 'conflict' && meta['loan'] !== undefined && isFirst;
}

async function waitUntilUnique(
  context: Context,
  ip: string,
  nic: string,
): Promise<string | undefined> {
  const until = context.monotonicNow() + TENTATIVE_MS_MAX;
  for (;;) {
    const { addresses } = await readHostNetwork(context);
    const present = addresses.find((each) => each.ip === ip && each.nic === nic);
    if (present === undefined) return `${ip} was removed by another program`;
    if (present.hasConflict) return inUse(ip, 'another host');
    if (!present.isTentative) return undefined;
    if (context.monotonicNow() >= until)
      return `duplicate address detection for ${ip} did not finish; check the link on ${nic}`;
    await context.sleep(TENTATIVE_POLL_MS);
  }
}
