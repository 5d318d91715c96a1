/** The wait of a daemon that has left a cluster whose release it cannot work with. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type NodeId, note } from '@holdfast/base';
import type { StayOut } from '@holdfast/controller';
import type { RingThread } from '@holdfast/ring-thread';
import { HOLDFASTD_EXIT } from '../cli/exit.ts';
import type { DaemonLog } from './log.ts';

const LOOK_EVERY_MS = 200;

/** Exits so that systemd starts a new daemon, once the other side may have been upgraded. */
export async function waitOutside(
  { nodes }: StayOut,
  ring: RingThread,
  log: DaemonLog,
): Promise<never> {
  process.removeAllListeners('SIGHUP').on('SIGHUP', () => undefined);
  for (const signal of ['SIGTERM', 'SIGINT'])
    process.removeAllListeners(signal).on(signal, () => process.exit(HOLDFASTD_EXIT.ok));
  await awaitPeerRestart(ring, nodes);
  log.write(note('notice', 'end', 'another node has restarted; exiting in order to join it again'));
  process.exit(HOLDFASTD_EXIT.again);
}

/** Resolves when the daemon of one of the nodes has restarted, which an upgrade requires. The ring must be listening. */
export async function awaitPeerRestart(ring: RingThread, nodes: readonly NodeId[]): Promise<void> {
  const incarnations = async (): Promise<string> => {
    const { peerIncarnations } = (await ring.status()).ring;
    return nodes.map((id) => peerIncarnations.get(id)).join();
  };
  const before = await incarnations();
  while ((await incarnations()) === before) await sleep(LOOK_EVERY_MS);
}
