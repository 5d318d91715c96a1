/**
 * Reload. What concerns the whole cluster is taken over by all members at one place in the agreed stream,
 * or by none (`crm corosync reload`; SIGHUP asks for the same); then every member's ring follows. The
 * shared key is read again in any case: its rotation does not need the stream.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Note, note } from '@holdfast/base';
import type { OperatorAnswer } from '@holdfast/controller';
import { describeUdpFault } from '@holdfast/transport-udp';
import { daemonRingConfig } from './ring-options.ts';
import type { NodeDriver } from './node-driver.ts';

/** The ring takes up what is in force: members, times, links, addresses as they resolve now, and the key. */
export async function reloadDaemonRing({
  ring,
  log,
  confFile,
}: NodeDriver['parts']): Promise<void> {
  const read = await confFile.refresh();
  if (!read.ok) {
    log.write(note('error', 'reload', `the ring keeps its previous settings: ${read.fault}`));
    return;
  }
  const { conf, self, addresses, links, key } = read.value;
  const done = await ring.reload({ ring: daemonRingConfig(conf, self), addresses, links, key });
  if (done.ok) return;
  const text = `some links could not be configured as in ${conf.file}: ${describeUdpFault(done.fault)}`;
  log.write(note('warning', 'reload', text));
}

/** Nobody can answer a signal that it came between two memberships: it is tried again for so long. */
const TRIES_MAX = 20;
const AGAIN_MS = 500;

function isEarly(answer: OperatorAnswer): boolean {
  return answer.kind === 'fault' && answer.fault.code === 'not-ready';
}

/** SIGHUP: a new log file where the old one was moved away; the key here; and where the file has changed, all members are asked to take it over. */
export async function onHangup(world: NodeDriver): Promise<void> {
  world.parts.log.reopen();
  await reloadDaemonRing(world.parts);
  world.parts.log.write(await reloadEverywhere(world));
}

async function reloadEverywhere(world: NodeDriver): Promise<Note> {
  const { confFile } = world.parts;
  const { file } = confFile.running;
  const compared = confFile.compare();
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
