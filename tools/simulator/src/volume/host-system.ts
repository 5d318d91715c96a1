/** The parts of a host that the volume agent uses besides DRBD: /proc, /sys and the ordinary programs. */
import type { HostSystem } from '@holdfast/agent';
import { drawCallFailure } from '../agents/call-faults.ts';
import type { Command } from '../agents/context.ts';
import { AgentPromise } from '../agents/realm.ts';
import { DRBD_RESOURCE } from './constraint.ts';
import { CONF_PATH } from './drbd-conf.ts';
import type { Replica } from './replica.ts';

const AGENT_PID = 1;
const HANDLER_PID = 2;

const FILES: Readonly<Record<string, (replica: Replica) => string | undefined>> = {
  '/proc/drbd': (replica) => replica.readProc(),
  '/proc/self/mountinfo': (replica) => {
    const isMounted =
      replica.design.allowsMigration !== true && (replica.status()?.holders.length ?? 0) > 0;
    return isMounted ? '36 25 147:0 / /srv rw - ext4 /dev/drbd0 rw\n' : '';
  },
  '/sys/block/drbd0/diskseq': (replica) => replica.status() && String(replica.past.diskSequence),
  '/sys/block/drbd0/inflight': (replica) => `0 ${replica.status()?.io.upperPending ?? 0}\n`,
  [`/proc/${HANDLER_PID}/comm`]: (replica) => (replica.isFencing() ? 'crm-fence-peer.' : undefined),
  [`/proc/${HANDLER_PID}/environ`]: () => `DRBD_RESOURCE=${DRBD_RESOURCE}\0`,
};

export function systemOf(replica: Replica): HostSystem {
  return {
    pid: AGENT_PID,
    read: (path) => FILES[path]?.(replica),
    list: (path) => (path === '/proc' ? [AGENT_PID, HANDLER_PID].map(String) : []),
    readLink: () => undefined,
    realPath: (path) => AgentPromise.resolve(path),
    stat: () => AgentPromise.resolve(undefined),
  };
}

/** Returns the output of a command, or undefined if it fails. */
export function runProgram(replica: Replica, { words, env }: Command): string | undefined {
  const line = words.join(' ');
  if (line === 'cat /proc/drbd') return replica.readProc();
  if (line === 'uname -n') return replica.host.name;
  if (line.startsWith('test -e /dev/')) return replica.deviceError === 'absent' ? undefined : '';
  if (line.startsWith('test -x ') || line === 'test -e /proc/drbd') return '';
  if (line.includes('exec readlink')) return CONF_PATH;
  if (line === `base64 -- ${CONF_PATH}`) return btoa(replica.conf.text);
  return env['NEW'] === undefined ? replica.saves.query(words) : replaceConf(replica, env);
}

/** Does what the guard's script does. */
function replaceConf(
  { conf, files, host }: Replica,
  { OLD: before = '', NEW: after = '' }: Command['env'],
): string | undefined {
  const isWritable = !conf.isImmutable && drawCallFailure(host, 'files') === undefined;
  if (atob(before) !== conf.text || !isWritable) return undefined;
  files.set(CONF_PATH, atob(after));
  return '';
}
