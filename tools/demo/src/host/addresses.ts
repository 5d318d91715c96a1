/**
 * The floating address in the lab. Each machine records in a shared journal when it adds or removes the address. The
 * relay forwards connections to the machine that added it last, as a network does after a gratuitous ARP.
 */
import { appendFileSync } from 'node:fs';
import { parseDemoServiceJournal } from '../journal.ts';
import { type LabHost, readKernelState, readTextIfExists, writeKernelState } from './lab-host.ts';

export function addFloatingAddress(host: LabHost, ip: string, at: number): void {
  if (readKernelState(host.root, 'address')?.ip === ip) return;
  const claim = parseDemoServiceJournal(readTextIfExists(host.addressJournal)).length;
  record(host, 'start', claim, at);
  writeKernelState(host.root, 'address', { ip, claim });
}

export function removeFloatingAddress(host: LabHost, at: number): void {
  const address = readKernelState(host.root, 'address');
  if (address === undefined) return;
  writeKernelState(host.root, 'address', undefined);
  record(host, 'stop', address.claim, at);
}

/** Returns the machine that added the address last, or undefined if that machine has removed it. */
export function findAddressOwner(journalPath: string): string | undefined {
  const entries = parseDemoServiceJournal(readTextIfExists(journalPath));
  const node = entries.findLast(({ kind }) => kind === 'start')?.node;
  return entries.findLast((entry) => entry.node === node)?.kind === 'start' ? node : undefined;
}

/** The entries have the format of the service's journal, with the claim as the PID, so one overlap check serves both. */
function record(host: LabHost, kind: 'start' | 'stop', claim: number, at: number): void {
  const entry = { kind, at, pid: claim, node: host.name };
  appendFileSync(host.addressJournal, `${JSON.stringify(entry)}\n`);
}
