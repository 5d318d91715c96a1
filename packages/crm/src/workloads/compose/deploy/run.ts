/**
 * Implements `crm setup deploy`. Both versions are stored on both nodes, and the deployment is recorded, before the
 * project stops, so either node can finish an interrupted deployment.
 */
import { resolve } from 'node:path';
import { fail, ok, shellLine } from '@holdfast/base';
import type { ChangeIdentity } from '@holdfast/crm-status';
import type { CrmShell, ShellExitCode } from '../../../core/shell.ts';
import type { StepResult } from '../../common/host-steps.ts';
import { composeTimeouts } from '../plan.ts';
import { type Deployment, endDeployment, installRelease, runQuietly } from './install.ts';
import { type DeployPlan, planDeploy } from './plan.ts';
import { raiseTimeouts, readTarget, type Target } from './resource.ts';
import {
  type ChangeContext,
  type ChangeStep,
  type PlanOutcome,
  type ChangePlan,
  optionWords,
  unfinishedRecord,
  type Outcome,
  type StepContext,
} from '../../../change/plan.ts';
import { reportUsageError } from '../../../core/change-report.ts';
import { runChange, type ChangeOptions } from '../../../change/run.ts';
import { startingWith, withLocalFirst } from '../../../change/nodes.ts';
import { switchVersion, printPreflight } from './switch.ts';

type DeployInput = ChangeOptions & {
  readonly name: string;
  readonly compose?: string | undefined;
  readonly local: readonly string[];
  readonly timeout?: string | undefined;
};

/** The record's data until both versions are stored. */
type Source = {
  /** The node that has the files and images. */
  readonly node: string;
  readonly compose: string | undefined;
  readonly local: readonly string[];
};

type Job = {
  readonly target: Target;
  readonly change: ChangeIdentity;
  readonly input: DeployInput;
};

export function runDeploy(shell: CrmShell, input: DeployInput): Promise<ShellExitCode> {
  const { timeout } = input;
  return timeout === undefined || /^[1-9]\d{0,4}(s|m|min|h)?$/.test(timeout)
    ? runChange(shell, input, (context) => dispatch(context, input))
    : reportUsageError(shell, input, `--timeout ${timeout}: expected a duration such as 30s or 5m`);
}

async function dispatch(context: ChangeContext, input: DeployInput): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const read = await readTarget(shell, withLocalFirst(nodes), input.name);
  if (!read.ok) return read;
  const target = read.value;
  const change = {
    kind: 'setup deploy',
    subject: target.id.replace(/-service$/, ''),
    command: shellLine(
      'crm',
      'setup',
      'deploy',
      input.name,
      ...optionWords({ '--timeout': input.timeout }),
    ),
  };
  const job = { target, change, input };
  const record = unfinishedRecord(context, change);
  const data = record?.data as Deployment | Source | undefined;
  if (data === undefined || !('next' in data))
    return planDeployment(job, sourceOf(job, data), record !== undefined);
  return ok({
    ...resumption(job, data),
    // The file may have changed since, so success must not be reported for it without a comparison.
    ...(input.compose !== undefined && { next: (later) => dispatch(later, input) }),
  });
}

function sourceOf({ target, input }: Job, recorded: Source | undefined): Source {
  const local = input.local.flatMap((each) => each.split(','));
  return recorded !== undefined && input.compose === undefined
    ? { ...recorded, local: [...recorded.local, ...local] }
    : { node: target.nodes[0].name, compose: input.compose && resolve(input.compose), local };
}

async function planDeployment(job: Job, source: Source, isResumed: boolean): Promise<PlanOutcome> {
  const target = { ...job.target, nodes: startingWith(job.target.nodes, source.node) };
  const { shell, nodes, id, settings } = target;
  if (target.isDisabled)
    return fail(
      `${id} is stopped, so a new version could not be checked; run crm resource start ${job.input.name}`,
    );
  shell.io.out(`Checking the files and images on ${nodes[0].name} …\n`);
  const local = [...new Set([...settings.local, ...source.local])];
  const planned = await planDeploy({ ...target, settings: { ...settings, local } }, source.compose);
  if (!planned.ok) return planned;
  const plan = planned.value;
  const restarts =
    plan.changes.length > 0 || local.length > settings.local.length || !target.isRunning;
  const deployment = {
    next: { version: plan.version, local },
    previous: plan.previous && { version: plan.previous, local: settings.local },
  };
  const store: ChangeStep = {
    title: 'store the files and images on both nodes',
    details: plan.changes,
    data: source,
    run: async () => {
      const stored = await storeVersions(target, plan);
      return stored.ok
        ? stored
        : fail({
            errors: [stored.fault, 'the running version was not changed'],
            isSettled: !isResumed,
          });
    },
  };
  const rest = (restarts ? switching : renewal)({ ...job, target }, deployment);
  const file = source.compose === undefined ? '' : `, and needs ${source.compose} there`;
  const lines = [
    ...plan.changes.map((each) => `  ${each}`),
    restarts
      ? `This version will be copied to ${nodes[1].name}, and ${id} will be restarted. A rollback does not revert changes to the data, such as migrations.`
      : `This version is already deployed. Anything that ${nodes[1].name} lacks will be copied, without a restart.`,
  ];
  return ok({
    ...rest,
    change: {
      ...job.change,
      consequence: `the deployment takes the new version from ${source.node}${file}`,
    },
    steps: [store, ...rest.steps],
    isRenewal: !restarts && plan.isPeerCurrent,
    text: `${lines.join('\n')}\n`,
    summary: [`Deploy ${job.change.subject}:`, ...lines.map((line) => line.trim())],
    losses: plan.losses,
    warnings: plan.warnings,
  });
}

async function storeVersions(target: Target, { steps, project }: DeployPlan): Promise<StepResult> {
  const stored = await runQuietly(target, steps);
  return stored.ok ? raiseTimeouts(target, composeTimeouts(project)) : stored;
}

function resumption(job: Job, deployment: Deployment): ChangePlan {
  const action = deployment.failure === undefined ? 'finished' : 'rolled back';
  const text = `The interrupted deployment of version ${deployment.next.version.id} will be ${action}, and ${job.target.id} will be restarted. Later changes need another deployment.`;
  return { ...switching(job, deployment), text: `${text}\n`, summary: [text] };
}

function switching(job: Job, deployment: Deployment): ChangePlan {
  const { id } = job.target;
  const title = `restart ${id}, and check it`;
  const entry = { title, impact: `RESTART ${id}.`, data: deployment };
  return installation(job, entry, (target, { save }) =>
    switchVersion(target, deployment, job.input.timeout, save),
  );
}

function renewal(job: Job, deployment: Deployment): ChangePlan {
  return installation(
    job,
    { title: 'install the files and images on both nodes' },
    async (target) => {
      const installed = await installRelease(target, deployment.next);
      const ended = installed.ok
        ? await endDeployment(target, deployment, deployment.next)
        : installed;
      return ended.ok ? ok('Both nodes have the deployed version.') : ended;
    },
  );
}

/** The prompt and the copy can take any amount of time, so the cluster is examined again before `install`. */
function installation(
  { target: planned, change }: Job,
  entry: Pick<ChangeStep, 'title' | 'impact' | 'data'>,
  install: (target: Target, context: StepContext) => Promise<Outcome<string>>,
): ChangePlan {
  let target = planned;
  let message = '';
  const step: ChangeStep = {
    ...entry,
    details: [],
    guard: async () => {
      const fresh = await readTarget(target.shell, target.nodes, target.id);
      if (!fresh.ok) return fresh.fault;
      target = fresh.value;
      return undefined;
    },
    run: async (context) => {
      const done = await install(target, context);
      if (done.ok) message = done.value;
      return done;
    },
  };
  return {
    change,
    steps: [step],
    finish: async () => {
      await printPreflight(target);
      return ok(message);
    },
    advice: `the deployment is incomplete; correct the problem and run ${change.command} again`,
  };
}
