/** Checks the needs that an agent has declared. */
import { isIPv4 } from 'node:net';
import { resolve } from 'node:path';
import type { Need } from '@holdfast/agent';
import { checkAccount } from './accounts.ts';
import { checkCommand, checkServiceCommand } from './commands.ts';
import { checkDirectory, checkFile } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { Launch } from './launch.ts';
import { offerPort } from './learned.ts';
import { checkMount } from './mounts.ts';
import { checkFloatingAddress, checkLocalAddress, checkPort } from './network.ts';
import { checkTool } from './programs.ts';
import { floatingAddresses } from './provided.ts';
import { shortDigest } from './summaries.ts';

export async function checkNeed(inspection: Inspection, need: Need): Promise<void> {
  const account = await checkAccount(inspection, 'user' in need ? need.user : undefined);
  switch (need.kind) {
    case 'program':
      return checkProgramNeed(inspection, need, account);
    case 'file':
      await checkFile(inspection, need.path, account);
      inspection.listSetting(need.path);
      return inspection.record(need.path, need.mustMatch === true);
    case 'directory':
      return checkDirectory(inspection, need.path, account, need.access);
    case 'port':
      return checkPortNeed(inspection, need);
    case 'address':
      return checkFloatingAddress(inspection, need.ip, need.nic);
    case 'mount':
      return checkMount(inspection, need);
    case 'tool':
      return checkTool(inspection, need.name);
    case 'identity':
      inspection.files.set(need.name, {
        name: need.name,
        path: '',
        digest: shortDigest(need.digest),
        mustMatch: true,
        ...(need.basis !== undefined && { basis: need.basis }),
      });
      return;
    case 'unknown':
      inspection.unknown.add(need.text);
  }
}

async function checkProgramNeed(
  inspection: Inspection,
  need: Extract<Need, { kind: 'program' }>,
  account: Launch['account'],
): Promise<void> {
  const directory = resolve('/', need.directory ?? '');
  await checkDirectory(inspection, directory, account);
  const check = inspection.main === undefined ? checkServiceCommand : checkCommand;
  await check(inspection, need.command, {
    account,
    directory,
    env: { ...inspection.host.env, ...need.env },
  });
}

async function checkPortNeed(
  inspection: Inspection,
  { port, protocol, address = '::', needsAddress }: Extract<Need, { kind: 'port' }>,
): Promise<void> {
  const endpoint = { port, address, protocol: protocol === 'udp' ? 'udp' : 'tcp' } as const;
  if (needsAddress === true) await checkLocalAddress(inspection, address);
  await checkPort(inspection, endpoint);
  // A running clone instance learns nothing from its peers, so its agent declares the port for IPv4 clients.
  if (address === '0.0.0.0' && floatingAddresses(inspection.request).some(isIPv4))
    offerPort(inspection, endpoint);
}
