/** Runs the real ocf:holdfast:volume on a simulated host, with the simulated DRBD and the product's cluster commands. */
import type { AgentContext, Performed } from '@holdfast/agent';
import { fail, OCF, ok } from '@holdfast/base';
import type { AgentRun } from '@holdfast/world';
import { drawCallFailure } from '../agents/call-faults.ts';
import { CLUSTER_COMMANDS } from '../agents/cibadmin.ts';
import { basicContext, type Caller, type Command, performWithFault } from '../agents/context.ts';
import { watchOutcome } from '../agents/outcomes.ts';
import { AgentPromise, loadAgent, type Perform } from '../agents/realm.ts';
import { DRBD_RESOURCE } from './constraint.ts';
import { runDrbdCommand } from './drbd-commands.ts';
import { runProgram, systemOf } from './host-system.ts';
import { type Guard, performLinbit } from './linbit-agent.ts';
import type { Replica } from './replica.ts';

type Request = Parameters<Perform>[1];

const TEST_READ_MS = { healthy: 1, failing: 1, slow: 4000, hanging: undefined };

let agent: Perform | undefined;

export function runRealAgent(
  run: AgentRun,
  replica: Replica,
  peer: Replica,
  checkDuties: (result: Performed) => void,
): void {
  const { volume } = replica.design;
  const guard: Guard = (meta, done) => {
    const CRM_meta_unguarded_peer = peer.isUnguarded ? replica.peer : '';
    const parameters = { ...run.op.parameters, ...meta, CRM_meta_unguarded_peer };
    perform(run, replica, { ...run.op, task: 'notify', parameters }, (result) => {
      replica.isUnguarded = (result.warnings ?? []).some(({ code }) => code.startsWith('unsafe'));
      done(result);
    });
  };
  if (run.op.task === 'start' && volume?.isForeign !== true) replica.conf.isReverted = false;
  const check = watchOutcome(run, () => replica.past.trueRole());
  performWithFault(
    run,
    (done) => {
      if (volume?.isForeign === true) performLinbit(run, replica, guard, done);
      else perform(run, replica, run.op, done);
    },
    (result) => {
      check(result.code);
      if (volume?.isForeign !== true) checkDuties(result);
      updateService(run, result.code);
      return volume === undefined ? {} : { restartParameters: ['allow_data_loss'] };
    },
  );
}

/** Runs `validate-all` outside the cluster's operations, as `crm configure` does. */
export function validateVolume(replica: Replica): void {
  const { host, design } = replica;
  const boot = host.bootId();
  const caller = {
    machine: host,
    isAlive: () => host.bootId() === boot,
    after: host.later.bind(host),
  };
  const parameters = { ...design.volume?.parameters, CRM_meta_on_node: host.name };
  perform(
    caller,
    replica,
    { resource: design.id, task: 'validate-all', parameters },
    ({ code }) => {
      host.log(`validate-all of ${design.id} exits with ${code}`);
    },
  );
}

function perform(
  caller: Caller,
  replica: Replica,
  { resource, task, parameters }: Request,
  done: (result: Performed) => void,
): void {
  const request = { resource, task, parameters: { ...parameters, drbd_resource: DRBD_RESOURCE } };
  agent ??= loadAgent('@holdfast/volume');
  agent(done, request, contextOf(caller, replica));
}

function updateService({ services, op: { resource, task } }: AgentRun, code: number): void {
  const isRunning = code === OCF.ok || code === OCF.promoted;
  const isSeen = isRunning && (task === 'start' || task === 'monitor');
  // An instance without a disk runs although DRBD is down.
  if (isSeen) services.activate(resource, true);
  if (code === OCF.ok && task === 'stop') services.deactivate(resource);
  const service = services.get(resource);
  if (service !== undefined && isSeen) service.isHealthy = true;
}

function contextOf(caller: Caller, replica: Replica): AgentContext {
  const { files, saves, host } = replica;
  const change = (path: string, act: () => unknown): Promise<void> =>
    !path.startsWith('/run/') && drawCallFailure(host, 'files') !== undefined
      ? AgentPromise.reject(new Error('EROFS: read-only file system'))
      : AgentPromise.resolve(void act());
  return {
    ...basicContext(caller, 'volume', execute.bind(undefined, replica)),
    system: systemOf(replica),
    files: {
      read: (path) => AgentPromise.resolve(files.get(path)),
      write: (path, text) => change(path, () => files.set(path, text)),
      remove: (path) => change(path, () => files.delete(path)),
    },
    launch: (words) =>
      AgentPromise.resolve(
        drawCallFailure(host, 'programs') === undefined ? ok(saves.launch(words)) : fail('EAGAIN'),
      ),
    processes: {
      info: (pid) =>
        AgentPromise.resolve(
          saves.isRunning(pid) ? { pid, startTime: '1', isZombie: false } : undefined,
        ),
      signal: (pid) => AgentPromise.resolve(saves.kill(pid)),
    },
  };
}

/** The command starts in an event of its own, so that the agent cannot catch a violated invariant. */
function execute(replica: Replica, command: Command): void {
  const { words, isWanted, exit } = command;
  const [program = ''] = words;
  const isTestRead = program === 'flock';
  const waitMs = isTestRead ? TEST_READ_MS[replica.condition] : 0;
  if (waitMs === undefined) return;
  replica.host.later(waitMs, () => {
    const { host, saves } = replica;
    if (words.includes('--discard-my-data') && !saves.isCurrent())
      host.context.report('writes-discarded', `${host.name} discards a copy that is not saved`);
    replica.onAgentCommand?.(words);
    if (program.startsWith('drbd')) runDrbdCommand(replica, words, exit);
    else if (CLUSTER_COMMANDS.includes(program)) replica.cibadmin.execute(words, isWanted, exit);
    else {
      const isRead = isTestRead && replica.condition !== 'failing';
      const stdout = isRead ? '' : runProgram(replica, command);
      exit({ code: stdout === undefined ? 1 : 0, stdout: stdout ?? '', stderr: '' });
    }
  });
}
