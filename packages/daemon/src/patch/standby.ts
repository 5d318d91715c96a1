/** The phases in which the node is in the patch's standby: the command, and the reboot or restart. */
import { lengthText } from '@holdfast/base/length-text';
import { PATCH_OUTPUT_PATH } from '@holdfast/crm-status';
import type { CommandRun, PatchHost } from './protocol.ts';
import { NOT_SETTLED, serviceProblem } from './trial.ts';
import { type Effects, resultOf, save, stop, type Turn, turnsWith, wait } from './turn.ts';

/** A node that has just joined may not have seen its peer yet. */
const LOST_MS = 3000;
/** The peer's own recovery gets this time. */
const DOWN_MS = 60_000;

export const BUSY = 'a package manager is running';

/** Returns true unless the command has left the host in an unknown state. */
function isIntact({ run }: PatchHost): boolean {
  return run === undefined || run.outcome === 'succeeded';
}

/** Returns the effects if the standby must end, or is no longer the patch's. */
function guard(turn: Turn): Effects | undefined {
  const { self, host } = turn;
  if (self.standby !== 'patch')
    return stop(
      turn,
      self.standby === 'off'
        ? `an administrator has brought ${self.name} online`
        : `an administrator has taken over the standby of ${self.name}`,
    );
  const need = isIntact(host) ? whyNeeded(turn) : undefined;
  if (need === undefined) return undefined;
  return host.isBusy ? wait(turn, BUSY) : rescue(turn, need);
}

function whyNeeded(turn: Turn): string | undefined {
  const { peer, lasts } = turn;
  if (peer.standby !== 'off') return `${peer.name} is in standby`;
  if (!peer.isPresent) return lasts('lost', LOST_MS) ? `${peer.name} was lost` : undefined;
  const problem = serviceProblem(turn);
  return problem !== undefined && lasts('down', DOWN_MS) ? problem : undefined;
}

export function rescue(turn: Turn, reason: string): Effects {
  const { name: node } = turn.self;
  return [{ kind: 'release', node }, ...stop(turn, `${reason}, so ${node} is online again`)];
}

/** Returns the reason why the peer cannot be left alone with the services now. */
function peerObstacle(turn: Turn): string | undefined {
  const { peer, maintenance } = turn;
  if (!peer.isPresent) return `${peer.name} is unavailable`;
  return maintenance ?? serviceProblem(turn);
}

/** A host that is not intact is of no use to the services, so its repair does not wait for them. */
export function awaitStandby(turn: Turn): Effects {
  const { self, host, isIdle, lasts } = turn;
  const guarded = guard(turn);
  if (guarded !== undefined) return guarded;
  const obstacle = [
    host.isBusy ? BUSY : undefined,
    self.isActive ? `resources are still active on ${self.name}` : undefined,
    isIntact(host) ? (peerObstacle(turn) ?? (isIdle ? undefined : NOT_SETTLED)) : undefined,
  ].find((each) => each !== undefined);
  if (obstacle !== undefined) return wait(turn, obstacle);
  return lasts('vacated', 1000)
    ? [save(turn, { phase: 'command' }, `running the command on ${self.name}`)]
    : [];
}

export function runCommand(turn: Turn): Effects {
  const { patch, self, host, memory, now } = turn;
  const { run } = host;
  if (run?.attempt !== patch.attempt)
    return guard(turn) ?? (host.isBusy ? wait(turn, BUSY) : [{ kind: 'command' }]);
  if (run.outcome === 'succeeded') {
    const turns = turnsWith(patch, self.name, { result: 'updated' });
    return [save(turn, { phase: 'patched', turns }, `the command has succeeded on ${self.name}`)];
  }
  if (run.outcome === 'running' && now - memory.enteredAt < patch.job.commandTimeoutMs) return [];
  const text = `the command ${endOf(run, turn)} on ${self.name}; see ${PATCH_OUTPUT_PATH} there`;
  return stop(turn, text, run.output);
}

function endOf({ outcome, code }: CommandRun, { patch }: Turn): string {
  if (outcome === 'running')
    return `exceeded ${lengthText(patch.job.commandTimeoutMs)} and was left running`;
  return outcome === 'interrupted' ? 'was interrupted' : `failed with exit code ${code ?? ''}`;
}

/** Decides whether the node reboots, restarts its daemon or returns. It also follows a reboot or restart. */
export function afterCommand(turn: Turn): Effects {
  const { self, peer, host } = turn;
  const guarded = guard(turn);
  if (guarded !== undefined) return guarded;
  if (host.isBusy) return wait(turn, BUSY);
  const kind = dueDeparture(turn);
  if (!peer.isPresent) return wait(turn, `${peer.name} is unavailable`);
  if (kind === undefined) return [save(turn, { phase: 'return' }, `bringing ${self.name} online`)];
  if (kind === 'reboot' && host.bootProblem !== undefined)
    return stop(turn, `${self.name} was not rebooted, because ${host.bootProblem}`);
  const obstacle = peerObstacle(turn) ?? turn.departureObstacle;
  if (obstacle !== undefined) return wait(turn, obstacle);
  const departure = { boot: host.boot, daemon: host.daemon };
  const message = kind === 'reboot' ? 'rebooting' : 'restarting the upgraded daemon on';
  return [save(turn, { phase: kind, departure }, `${message} ${self.name}`), { kind }];
}

function dueDeparture({ patch, self, host }: Turn): 'reboot' | 'restart' | undefined {
  if (resultOf(patch, self.name) !== 'updated') return undefined;
  if (patch.job.forcesReboot || host.needsReboot) return 'reboot';
  return host.needsRestart ? 'restart' : undefined;
}

export function awaitDeparture(turn: Turn): Effects {
  const { patch, self, host } = turn;
  const { departure } = host;
  if (departure?.error !== undefined)
    return stop(turn, `the ${patch.phase} of ${self.name} has failed: ${departure.error}`);
  if (departure !== undefined) return wait(turn, `the ${patch.phase} has not begun`);
  const isRestarted = patch.phase === 'restart' && patch.departure?.daemon !== host.daemon;
  const unbooted = isRestarted ? 'restarted' : 'updated';
  const result = patch.departure?.boot === host.boot ? unbooted : 'rebooted';
  const turns = turnsWith(patch, self.name, { result });
  const message = result === 'updated' ? undefined : `${self.name} has rejoined`;
  return [save(turn, { phase: 'patched', departure: null, turns }, message)];
}
