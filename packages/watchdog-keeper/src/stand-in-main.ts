/**
 * The stand-in watchdog process. It is fed through standard input and kills a process group when it is no longer fed.
 */
import { appendFileSync, readdirSync, rmSync } from 'node:fs';
import { wallClockNow, timerDelayMs } from '@holdfast/base';
import { readProcessStat } from '@holdfast/base/processes';
import {
  readKeeperProcessGroup,
  STAND_IN_DISARM,
  STAND_IN_FIRE,
  type WatchdogStandInOptions,
} from './stand-in.ts';

const { group, startedAt, timeoutMs, marker, log } = JSON.parse(
  process.argv[2] ?? '{}',
) as WatchdogStandInOptions;

function fire(): void {
  const leader = readKeeperProcessGroup(group);
  if (leader === undefined || leader.startedAt === startedAt) {
    const text = `the test watchdog expired: killing process group ${group}`;
    appendFileSync(
      log,
      `${JSON.stringify({ time: wallClockNow(), event: 'stand-in-fired', text })}\n`,
    );
    rmSync(marker, { force: true });
    for (const target of [-group, ...findDescendants()]) {
      try {
        process.kill(target, 'SIGKILL');
      } catch {
        // The process has already exited.
      }
    }
  }
  process.exit(0);
}

/**
 * Returns the processes in the group and their descendants. Services run in their own sessions but descend from
 * keeper processes in the group.
 */
function findDescendants(): readonly number[] {
  const children = new Map<number, number[]>();
  const found = new Set<number>();
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    const { parent, group: ownGroup } = readProcessStat(pid) ?? {};
    if (parent === undefined || pid === process.pid) continue;
    children.set(parent, [...(children.get(parent) ?? []), pid]);
    if (ownGroup === group) found.add(pid);
  }
  for (const pid of found) for (const child of children.get(pid) ?? []) found.add(child);
  return [...found];
}

let lastChance: NodeJS.Immediate | undefined;
/** If this process was kept from the CPU, its timer runs before it has read the feeds that arrived in time. */
const timer = setTimeout(() => (lastChance = setImmediate(fire)), timerDelayMs(timeoutMs));
process.stdin.on('data', (bytes: Buffer) => {
  const words = bytes.toString('latin1');
  if (words.includes(STAND_IN_FIRE)) fire();
  if (words.endsWith(STAND_IN_DISARM)) process.exit(0);
  clearImmediate(lastChance);
  timer.refresh();
});
