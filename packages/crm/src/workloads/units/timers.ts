/** What `--service NAME.timer` needs in addition to other units. Its job is the service that it triggers. */
import { isTimerUnit, shellLine } from '@holdfast/base';
import type { HostStep } from '../common/plan.ts';
import type { LaunchFacts } from './launch.ts';
import type { ProgramFacts } from './program.ts';
import type { ApplicationAnswers } from '../common/application.ts';

const AWAIT_JOB = `for second in $(seq 60); do case $(systemctl show --property=SubState --value -- "$0") in dead|failed|exited) exit 0 ;; esac; sleep 1; done; echo "$0 is still running; repeat the command when it has finished" >&2; exit 1`;

/** Such a setup has no clients, so it needs neither an address nor a check. */
export function hasOnlyTimers({ service }: ApplicationAnswers): boolean {
  return service?.every(isTimerUnit) === true;
}

/** `listed` are the names of all programs of the setup. */
export function findTimerErrors(
  { node, job }: ProgramFacts,
  { id, needs }: LaunchFacts,
  listed: readonly string[],
): readonly string[] {
  if (job === undefined) return [];
  const { unit } = job;
  if (!job.isPresent)
    return [`${node}: ${id} starts ${unit}, which is missing or masked; install it`];
  if (listed.includes(unit)) return [`${id} starts ${unit} when it is due; omit --service ${unit}`];
  if (needs.includes(unit))
    return [
      `${node}: ${id} would run ${unit} after every move; remove it from the timer's Requires=, Wants= and BindsTo=`,
    ];
  return job.isEnabled
    ? [
        `${node}: ${unit} would also run at every boot; run ${shellLine('systemctl', 'disable', unit)}`,
      ]
    : [];
}

/** Stopping a timer leaves its job running, which must not write to files that are being copied. */
export function awaitJobSteps({ node, job, isActive }: ProgramFacts): readonly HostStep[] {
  if (job === undefined || !isActive) return [];
  const commands = [shellLine('sh', '-c', AWAIT_JOB, job.unit)];
  return [{ kind: 'commands', node, title: `let a run of ${job.unit} finish`, commands, undo: [] }];
}
