/** Runs the real ocf:holdfast:volume on a simulated host, with the simulated DRBD and the product's cluster commands. */
import type { AgentContext } from '@holdfast/agent';
import { InvariantError, OCF, ok } from '@holdfast/base';
import type { AgentRun } from '@holdfast/world';
import { CLUSTER_COMMANDS } from '../agents/cibadmin.ts';
import { basicContext, type Command, performWithFault } from '../agents/context.ts';
import { AgentPromise, loadAgent, type Perform } from '../agents/realm.ts';
import { DRBD_RESOURCE } from './constraint.ts';
import type { Replica } from './replica.ts';

const NOT_SIMULATED = 99;
const TEST_READ_MS = { healthy: 1, failing: 1, slow: 4000, hanging: undefined };

let perform: Perform | undefined;

export function runRealAgent(run: AgentRun, replica: Replica): void {
  const { resource, task } = run.op;
  const parameters = { ...run.op.parameters, drbd_resource: DRBD_RESOURCE };
  performWithFault(
    run,
    (done) => {
      perform ??= loadAgent('@holdfast/volume');
      perform(done, { resource, task, parameters }, contextOf(run, replica));
    },
    ({ code }) => {
      updateService(run, code);
      return {};
    },
  );
}

function updateService({ services, op: { resource, task } }: AgentRun, code: number): void {
  // An instance without a disk runs although DRBD is down.
  if (code === OCF.ok && task === 'start') services.activate(resource, true);
  if (code === OCF.ok && task === 'stop') services.deactivate(resource);
  const service = services.get(resource);
  const isRunning = code === OCF.ok || code === OCF.promoted;
  if (service !== undefined && isRunning && (task === 'start' || task === 'monitor'))
    service.isHealthy = true;
}

function contextOf(run: AgentRun, replica: Replica): AgentContext {
  const { files, saves } = replica;
  return {
    ...basicContext(run, 'volume', execute.bind(undefined, replica)),
    files: {
      read: (path) => AgentPromise.resolve(files.get(path)),
      write: (path, text) => AgentPromise.resolve(void files.set(path, text)),
      remove: (path) => AgentPromise.resolve(void files.delete(path)),
    },
    launch: (words) => AgentPromise.resolve(ok(saves.launch(words))),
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
function execute(replica: Replica, { words, isWanted, exit }: Command): void {
  const [program = ''] = words;
  const isTestRead = program === 'flock';
  const waitMs = isTestRead ? TEST_READ_MS[replica.condition] : 0;
  if (waitMs === undefined) return;
  replica.host.later(waitMs, () => {
    const { host, saves } = replica;
    if (words.includes('--discard-my-data') && !saves.isCurrent())
      host.context.report('writes-discarded', `${host.name} discards a copy that is not saved`);
    if (program.startsWith('drbd'))
      replica.execute(words, (result) => {
        if (result.code === NOT_SIMULATED) throw new InvariantError(result.stderr);
        exit(result);
      });
    else if (CLUSTER_COMMANDS.includes(program)) replica.cibadmin.execute(words, isWanted, exit);
    else {
      const stdout = isTestRead && replica.condition !== 'failing' ? '' : query(words, replica);
      exit({ code: stdout === undefined ? 1 : 0, stdout: stdout ?? '', stderr: '' });
    }
  });
}

/** Returns the output of a command, or undefined if it fails. */
function query(words: readonly string[], replica: Replica): string | undefined {
  const line = words.join(' ');
  if (line === 'cat /proc/drbd') return replica.readProc();
  if (line === 'uname -n') return replica.host.name;
  return line.startsWith('test -e /dev/') ? '' : replica.saves.query(words);
}
