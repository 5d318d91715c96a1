/**
 * Performs the daemon's requests about a borrowed address (`docs/internals/decisions/0047-borrowed-addresses.md`).
 *
 * The record of a loan is written before the address is added, and removed after it. An address without a record
 * therefore belongs to the resource, and is never removed here.
 */
import {
  failed,
  type Identity,
  notRunning,
  type Outcome,
  resourceIdentity,
  success,
  type TimedAgentContext,
} from '@holdfast/agent';
import { LOAN_RECORD_KIND, type LoanAction, type LoanRecord } from '@holdfast/base';
import {
  findInterfaceFor,
  type HostNetwork,
  hostPrefix,
  readHostNetwork,
} from './host-addresses.ts';
import { protectOtherAddresses, removeAddress, setAddress } from './ip-commands.ts';
import { hasLink } from './link.ts';
import { announceAddress, isUnanswered } from './neighbours.ts';
import { type AddressPlace, copiesOfResource } from './ownership.ts';

type Context = TimedAgentContext & {
  readonly resource: string;
  readonly meta: Readonly<Record<string, string>>;
};

type Settings = AddressPlace & { readonly isSource: boolean };

export const LOAN_ACTIONS: Readonly<
  Record<LoanAction, (context: Context, settings: Settings) => Promise<Outcome>>
> = { query, borrow, announce, return: giveBack };

/** Returns true if the daemon expects that another node may have the address at this moment. */
export function isContested({ meta }: Pick<Context, 'meta'>): boolean {
  return meta['loan'] === 'contested';
}

function loanFile(context: Context): Identity<LoanRecord> {
  return resourceIdentity<LoanRecord>(context, LOAN_RECORD_KIND);
}

export function readLoan(context: Context): Promise<Partial<LoanRecord> | undefined> {
  return loanFile(context).recall();
}

export async function forgetLoan(context: Context, ip: string): Promise<void> {
  if ((await readLoan(context))?.ip === ip) await loanFile(context).forget();
}

/** Returns undefined if the node has no interface with a link for the address. */
async function findUsableInterface(
  context: Context,
  network: HostNetwork,
  settings: Settings,
): Promise<string | undefined> {
  const nic =
    copiesOfResource(network, settings, undefined)[0]?.nic ??
    settings.nic ??
    (await findInterfaceFor(context, network, settings.ip));
  return nic !== undefined && (await hasLink(context, nic)) ? nic : undefined;
}

async function query(context: Context, settings: Settings): Promise<Outcome> {
  const network = await readHostNetwork(context);
  const nic = await findUsableInterface(context, network, settings);
  const isFree = nic !== undefined && (await isUnanswered(context, network, { ...settings, nic }));
  return isFree ? notRunning() : success;
}

async function borrow(context: Context, settings: Settings): Promise<Outcome> {
  const { ip } = settings;
  const network = await readHostNetwork(context);
  const nic = await findUsableInterface(context, network, settings);
  if (nic === undefined) return failed(`this node has no link for ${ip}`);
  const isPresent = network.addresses.some((each) => each.ip === ip && each.nic === nic);
  const fault = isPresent ? undefined : await addLoan(context, settings, nic);
  if (fault !== undefined) return failed(fault);
  return announceOn(context, network, { ip, nic });
}

async function addLoan(
  context: Context,
  settings: Settings,
  nic: string,
): Promise<string | undefined> {
  const { ip } = settings;
  const loan = { ip, nic, prefix: settings.prefix ?? hostPrefix(ip) };
  await loanFile(context).remember(loan);
  if ((await readLoan(context))?.ip !== ip)
    return `could not record the loan of ${ip} in ${context.stateFolder}`;
  // A daemon that exits removes the address without the agent.
  await protectOtherAddresses(context, loan);
  return setAddress(context, settings, loan, true);
}

async function announce(context: Context, settings: Settings): Promise<Outcome> {
  const network = await readHostNetwork(context);
  const [present] = copiesOfResource(network, settings, undefined);
  return present === undefined ? notRunning() : announceOn(context, network, present);
}

/** One announcement is enough, because the daemon repeats the action. */
async function announceOn(
  context: Context,
  network: HostNetwork,
  place: Pick<LoanRecord, 'ip' | 'nic'>,
): Promise<Outcome> {
  const fault = await announceAddress(context, network, place, { kind: 'deferred' });
  return fault === undefined ? success : failed(`could not announce ${place.ip}: ${fault}`);
}

async function giveBack(context: Context): Promise<Outcome> {
  const loan = await readLoan(context);
  if (loan?.ip === undefined) return success;
  const place = { ip: loan.ip, nic: undefined, prefix: undefined };
  for (const copy of copiesOfResource(await readHostNetwork(context), place, loan.nic)) {
    const fault = await removeAddress(context, copy);
    if (fault !== undefined)
      return failed(`could not remove ${copy.ip} from ${copy.nic}: ${fault}`);
  }
  await loanFile(context).forget();
  return success;
}
