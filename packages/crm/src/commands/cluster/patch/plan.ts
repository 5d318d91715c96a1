/** Plans a patch, and hands it over to the daemons (`docs/internals/decisions/0049-patching.md`). */
import { randomUUID } from 'node:crypto';
import { fail, listOf, ok } from '@holdfast/base';
import { PATCH_CHANGE, patchProgress, patchStepTitles, recordedPatch } from '@holdfast/crm-status';
import type { Methods, PatchState } from '@holdfast/ipc';
import type {
  ChangeContext,
  ChangePlan,
  ChangeStep,
  Outcome,
  PlanOutcome,
} from '../../../change/plan.ts';
import { type ChangeOptions, runChange } from '../../../change/run.ts';
import { callDaemonFromShell, type CrmShell, type ShellExitCode } from '../../../core/shell.ts';
import { patchFailure, withPatchNodes } from './connect.ts';
import { followPatch } from './follow.ts';
import { forecastPackages, type PackageForecast } from './forecast.ts';

type Nodes = Methods['patch.plan']['result']['nodes'];
type Request = {
  readonly line?: string | undefined;
  readonly reboot?: boolean;
  readonly detach?: boolean;
  readonly timeout?: number | undefined;
  readonly commandTimeout?: number | undefined;
  readonly checkTimeout?: number | undefined;
};

const DEFAULT_JOB: PatchState['job'] = {
  line: null,
  forcesReboot: false,
  commandTimeoutMs: 3_600_000,
  waitTimeoutMs: 1_200_000,
  checkTimeoutMs: null,
};

export function runPatch(
  shell: CrmShell,
  request: ChangeOptions & Request,
): Promise<ShellExitCode> {
  return runChange(shell, request, (context) => planPatch(context, request), withPatchNodes);
}

async function planPatch(context: ChangeContext, request: Request): Promise<PlanOutcome> {
  const { shell, nodes, unfinished, running } = context;
  if (running !== undefined) return fail(running.error);
  const found = await examine(shell);
  if (!found.ok) return found;
  const earlier = recordedPatch({ records: unfinished });
  const patch = initialPatch(request, found.value, earlier);
  const pending = nodes.filter(({ name }) => isPending(patch, name));
  const forecast = await forecastPackages(pending, patch.job.line, earlier !== undefined);
  if (!forecast.ok) return forecast;
  return ok({
    change: PATCH_CHANGE,
    ...describe(patch, found.value, forecast.value),
    warnings: forecast.value.flatMap(({ node, warnings }) =>
      warnings.map((each) => `${node}: ${each}`),
    ),
    ...(earlier?.failure && {
      notes: [
        `This resumes the patch that stopped because ${earlier.failure.text}.`,
        'On a node where the command did not succeed, dpkg first completes any unfinished installation.',
      ],
    }),
    delegation: patchProgress(patch),
    wait: async (report) => {
      shell.io.out(
        'The cluster continues if this session ends, as it does when this host reboots. To follow it, run crm cluster patch --status on either node.\n',
      );
      return request.detach === true ? ok('') : followPatch(shell, report, patch.id);
    },
  });
}

async function examine(shell: CrmShell): Promise<Outcome<Nodes>> {
  const found = await callDaemonFromShell(shell, 'patch.plan', {});
  if (!found.ok) return patchFailure(found.fault);
  const { obstacle, nodes } = found.value;
  return obstacle === null ? ok(nodes) : fail(`nothing was changed: ${obstacle}`);
}

function isPending({ turns }: PatchState, node: string): boolean {
  return turns.some((each) => each.node === node && !each.isDone);
}

/** A resumed patch keeps its settings unless they are given again. Both nodes run a new command. */
export function initialPatch(request: Request, nodes: Nodes, earlier?: PatchState): PatchState {
  const job = jobOf(request, earlier?.job ?? DEFAULT_JOB);
  const fresh = nodes.map(({ node }) => ({ node, result: 'pending', isDone: false }) as const);
  const turns = earlier === undefined ? fresh : resumedTurns(earlier, job);
  return {
    id: earlier?.id ?? randomUUID(),
    attempt: (earlier?.attempt ?? 0) + 1,
    job,
    turns,
    node: turns.find(({ isDone }) => !isDone)?.node ?? '',
    phase: earlier === undefined ? 'ready' : 'resume',
    ...{ moved: [], departure: null, waiting: null, failure: null, services: [], log: [] },
  };
}

function jobOf(request: Request, base: PatchState['job']): PatchState['job'] {
  return {
    line: request.line ?? base.line,
    forcesReboot: request.reboot === true || base.forcesReboot,
    commandTimeoutMs: request.commandTimeout ?? base.commandTimeoutMs,
    waitTimeoutMs: request.timeout ?? base.waitTimeoutMs,
    checkTimeoutMs: request.checkTimeout ?? base.checkTimeoutMs,
  };
}

/** The node at which the patch has stopped remains first, because it may be in standby. */
function resumedTurns(
  { turns, job }: PatchState,
  { line }: PatchState['job'],
): PatchState['turns'] {
  if (line === job.line) return turns;
  return turns
    .toSorted((a, b) => Number(a.isDone) - Number(b.isDone))
    .map((each) => ({ ...each, isDone: false }));
}

function describe(
  { turns, job }: PatchState,
  nodes: Nodes,
  forecast: readonly PackageForecast[],
): Pick<ChangePlan, 'steps' | 'from' | 'summary'> {
  const command = job.line ?? 'upgrade all packages';
  const packagesOf = (node: string): readonly string[] =>
    forecast.flatMap((each) => (each.node === node ? (each.summary ?? []) : []));
  const steps = turns.flatMap(({ node }) => {
    const [standby = '', run = '', reboot = '', online = ''] = patchStepTitles(node);
    return [
      daemonStep(standby),
      daemonStep(run, [command, ...packagesOf(node)]),
      daemonStep(job.forcesReboot ? `reboot ${node}` : reboot),
      daemonStep(online),
    ];
  });
  const names = turns.filter(({ isDone }) => !isDone).map(({ node }) => node);
  const services = nodes.flatMap((each) => each.services);
  return {
    steps,
    from: (steps.length * (turns.length - names.length)) / turns.length,
    summary: [
      `Patch ${names.join(', then ')}: ${command}`,
      ...names.flatMap((node) => packagesOf(node).map((text) => `${node}: ${text}`)),
      `Each node is put in standby, and ${job.forcesReboot ? 'reboots' : 'reboots if required'}.`,
      ...(services.length === 0
        ? []
        : [`INTERRUPT ${listOf(services)} while moving, at most twice.`]),
    ],
  };
}

/** The runner only prints these steps. */
function daemonStep(title: string, details: readonly string[] = []): ChangeStep {
  return { title, details, run: () => Promise.resolve(fail('only the daemons run this step')) };
}
