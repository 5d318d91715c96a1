/**
 * Reloads the configuration (`crm corosync reload` or SIGHUP). Cluster-wide settings are applied either by all
 * members, at the same point in the message order, or by none of them. Each member then updates its ring. The shared
 * key is always reread, because key rotation does not depend on message ordering.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Note, note } from '@holdfast/base';
import type { OperatorAnswer } from '@holdfast/controller';
import { describeUdpFault } from '@holdfast/transport-udp';
import { ringConfig } from '@holdfast/node-settings';
import type { NodeDriver } from '../node/driver.ts';

/** Applies the active configuration to the ring: members, timeouts, links, freshly resolved addresses and the key. */
export async function reloadRing({ ring, log, confFile }: NodeDriver['parts']): Promise<void> {
  const read = await confFile.refresh();
  if (!read.ok) {
    log.write(note('error', 'reload', `the ring will keep its previous settings: ${read.fault}`));
    return;
  }
  const { conf, self, addresses, links, key } = read.value;
  const done = await ring.reload({ ring: ringConfig(conf, self), addresses, links, key });
  if (done.ok) return;
  const text = `some links could not be configured as in ${conf.file}: ${describeUdpFault(done.fault)}`;
  log.write(note('warning', 'reload', text));
}

/**
 * A reload triggered by a signal has no caller to report errors to, so it is retried if the signal arrives during a
 * membership change.
 */
const TRIES_MAX = 20;
const AGAIN_MS = 500;

function isEarly(answer: OperatorAnswer): boolean {
  return answer.kind === 'fault' && answer.fault.code === 'not-ready';
}

/**
 * Handles SIGHUP: reopens the log file, rereads this node's key and, if corosync.conf has changed, asks all members
 * to reload it.
 */
export async function onHangup(world: NodeDriver): Promise<void> {
  world.parts.log.reopen();
  await reloadRing(world.parts);
  world.parts.log.write(await reloadEverywhere(world));
}

async function reloadEverywhere(world: NodeDriver): Promise<Note> {
  const { confFile } = world.parts;
  const { file } = confFile.running;
  const compared = await confFile.compare();
  if (!compared.ok) return note('error', 'reload', `nothing was changed: ${compared.fault}`);
  const { now, afterRestart } = compared.value;
  if (now.length + afterRestart.length === 0)
    return note('notice', 'reload', `${file} is unchanged; the key was reloaded`);
  let answer = await world.askQuorum({ kind: 'reload' });
  for (let tries = 1; isEarly(answer) && tries < TRIES_MAX; tries += 1) {
    await sleep(AGAIN_MS);
    answer = await world.askQuorum({ kind: 'reload' });
  }
  return answer.kind === 'fault'
    ? note('error', 'reload', `nothing was changed: ${answer.fault.message}`)
    : note('notice', 'reload', `${file} was reloaded: ${now.length} changes are in effect`);
}
