/** Checks both nodes, and then leads them through the steps in `node-steps.ts`. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { CLUSTER_SUBJECT } from '@holdfast/crm-status';
import { type Difference, reportUsageError } from '../../../core/change-report.ts';
import {
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { crmOnHost } from '../../../host/cluster-hosts.ts';
import { readOwnCorosyncConf } from '../../../host/corosync-file.ts';
import { isSystemdNode } from '../../../host/service.ts';
import { checkFloatingAddress } from '../../../workloads/common/address.ts';
import { onBothNodes, runScript } from '../../../change/nodes.ts';
import { isInRule, parseMapping, type AddressMapping } from './mapping.ts';
import {
  mappingText,
  type NodeInspection,
  type NodeStep,
  ORIGINALS_DIRECTORY,
} from './node-steps.ts';
import { connectPair, type Renumbering, runStep } from './pair.ts';
import { verifyPair } from './verify.ts';
import {
  type ChangeContext,
  type ChangeStep,
  type PlanOutcome,
  type Outcome,
  type Planner,
} from '../../../change/plan.ts';
import { runChange, type ChangeOptions, type Connector } from '../../../change/run.ts';

type Options = ChangeOptions & { readonly noStart: boolean };
type Job = Renumbering & Options & Pick<ChangeContext, 'shell' | 'differs'>;
type Plan = Job & { readonly states: readonly NodeInspection[] };

const EXIT_REFUSED: ShellExitCode = 3;
const SHUTDOWN_MINUTES = 20;

const TITLES = {
  stop: 'make sure that nothing runs on either node',
  block: 'keep the daemons from starting',
  rewrite: `change the files; the originals are kept in /${ORIGINALS_DIRECTORY}`,
  release: 'let the daemons start again',
  start: 'start the cluster',
} as const satisfies Partial<Record<NodeStep, string>>;

type ChangingStep = keyof typeof TITLES;

export async function renumberCluster(
  shell: CrmShell,
  words: readonly string[],
  options: Options,
  connect: (mapping: AddressMapping) => Connector = connectorFor,
): Promise<ShellExitCode> {
  const parsed = parseMapping(words);
  if (!parsed.ok) return reportUsageError(shell, options, parsed.fault);
  const mapping = parsed.value;
  const planner: Planner = (context) => planRenumbering({ ...options, ...context, mapping });
  const code = await runChange(shell, options, planner, connect(mapping));
  if (code === EXIT_REFUSED) printShellInfo(shell, 'nothing was changed');
  return code;
}

/** The daemons may be stopped, and the hosts may have either set of addresses. */
function connectorFor(mapping: AddressMapping): Connector {
  return async (shell, act) => {
    if (!isSystemdNode(shell.options.root))
      return reportShellError(shell, 'systemd does not manage this node', EXIT_REFUSED);
    if (process.geteuid?.() !== 0)
      return reportShellError(shell, 'this command requires root; run it with sudo');
    const own = await readOwnCorosyncConf(shell);
    if (!own.ok) return reportShellError(shell, own.fault);
    const nodes = await connectPair(shell, own.value.conf, mapping);
    if (!nodes.ok) return reportShellError(shell, nodes.fault, EXIT_REFUSED);
    try {
      return await act(nodes.value);
    } finally {
      for (const { access } of nodes.value) access.end();
    }
  };
}

async function planRenumbering(job: Job): Promise<PlanOutcome> {
  const inspected = await runStep<NodeInspection>(job, 'inspect');
  if (!inspected.ok) return refuse([inspected.fault]);
  const states = inspected.value;
  if (states[0].identity !== states[1].identity)
    return refuse([
      `the host that responds for ${job.nodes[1].name} has another cluster name or key; check the addresses`,
    ]);
  const other = states
    .flatMap(({ unfinished }) => unfinished ?? [])
    .find((text) => text !== mappingText(job.mapping));
  if (other !== undefined)
    return refuse([`a renumbering is unfinished; first run crm cluster renumber ${other}`]);
  const needsHosts = states.some(
    ({ hasRingNames, unfinished }) => hasRingNames || unfinished !== undefined,
  );
  // An /etc/hosts that was updated by hand must not hide a mistyped old address.
  const stored = states
    .flatMap(({ found }) => found)
    .filter(
      ({ setting, current, requested }) =>
        current !== requested || !setting.endsWith('/etc/hosts') || needsHosts,
    );
  const unused = job.mapping.find((rule) => !stored.some(({ current }) => isInRule(rule, current)));
  if (unused !== undefined)
    return fail({
      errors: [
        `${unused.text}: the cluster uses neither side; see crm corosync show and crm configure show`,
      ],
      code: SHELL_EXIT_USAGE,
    });
  return planSteps({ ...job, states }, remainingSteps(states, job.noStart));
}

function remainingSteps(
  states: readonly NodeInspection[],
  noStart: boolean,
): readonly ChangingStep[] {
  const start: readonly ChangingStep[] = noStart ? [] : ['start'];
  const blocked = states.filter(({ unfinished }) => unfinished !== undefined).length;
  const differs = states.some(({ found }) => found.some((each) => each.current !== each.requested));
  if (differs || blocked === states.length)
    return ['stop', 'block', 'rewrite', 'release', ...start];
  if (blocked > 0) return ['release', ...start];
  return states.every(({ daemon }) => daemon === 'paired') ? [] : start;
}

async function planSteps(plan: Plan, names: readonly ChangingStep[]): Promise<PlanOutcome> {
  const { shell, mapping, noStart } = plan;
  const words = [...mapping.map(({ text }) => text), ...(noStart ? ['--no-start'] : [])];
  const steps = names.map((name): ChangeStep => ({
    title: TITLES[name],
    details: [],
    run: () => runStep(plan, name),
  }));
  const common = {
    change: {
      kind: 'cluster renumber',
      subject: CLUSTER_SUBJECT,
      command: shellLine('crm', 'cluster', 'renumber', ...words),
      consequence: 'the cluster may stay stopped',
    },
    // On a new network, no other change can be finished before this one.
    isRepair: true,
    steps,
    advice: 'to continue, repeat this command on either node',
  };
  const wait = (): Promise<Outcome<string>> => conclude(plan);
  if (names.length === 0) {
    printShellInfo(shell, 'the cluster already has these addresses; nothing was changed');
    return ok({ ...common, text: '', ...(!noStart && { wait }) });
  }
  if (!names.includes('rewrite'))
    return ok({
      ...common,
      wait,
      notes: ['The files already have the new addresses; only the start remains.'],
    });
  plan.differs(listDifferences(plan));
  const refusals = await findObstacles(plan);
  if (refusals.length > 0) return refuse(refusals);
  return ok({
    ...common,
    steps: [shutdownStep(plan), ...steps],
    warnings: listWarnings(plan),
    notes: ['All resources and both daemons will be stopped for the change.'],
    wait,
  });
}

function listDifferences({ nodes, states }: Plan): readonly Difference[] {
  const all = nodes.flatMap(({ name: node }, index) =>
    (states[index]?.found ?? [])
      .filter(({ current, requested }) => current !== requested)
      .map((each) => ({
        setting: each.setting,
        current: each.current,
        requested: each.requested,
        node,
      })),
  );
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
}

function listWarnings({ nodes, states }: Plan): readonly string[] {
  return [...new Set(states.flatMap(({ warnings }) => warnings))].map((text) => {
    const affected = nodes.filter((_, index) => states[index]?.warnings.includes(text) === true);
    return `${affected.map(({ name }) => name).join(', ')}: ${text}`;
  });
}

async function findObstacles(plan: Plan): Promise<readonly string[]> {
  const refusals = plan.states.flatMap((each) => each.refusals);
  if (refusals.length > 0 || plan.noStart) return refusals;
  const checked = await runStep<readonly string[]>(plan, 'check');
  if (!checked.ok) return [checked.fault];
  const errors = checked.value.flat();
  if (errors.length > 0)
    return [...errors, 'to prepare the pair for a network that it is not on yet, add --no-start'];
  const present = plan.states.flatMap((each) => each.present);
  for (const address of plan.states.flatMap(({ endpoints }) => endpoints))
    if (!present.includes(address))
      errors.push(`neither node has the replication address ${address}; configure it first`);
  const floating = [...new Set(plan.states.flatMap((each) => each.floating))];
  for (const address of floating) errors.push(...(await checkFloatingAddress(plan.nodes, address)));
  return errors;
}

function shutdownStep(plan: Plan): ChangeStep {
  return {
    title: 'stop the cluster',
    details: [],
    impact: 'STOP all resources and both daemons.',
    run: async () => {
      const stopped = await shutDown(plan);
      return stopped.ok ? stopped : fail(`${stopped.fault}; no address was changed`);
    },
  };
}

function shutDown({ nodes, states }: Plan): Promise<Result<unknown, string>> {
  const args = crmOnHost(['--force', 'cluster', 'shutdown', `--timeout=${SHUTDOWN_MINUTES}min`]);
  return onBothNodes<string>(nodes, async (node) => {
    if (states[nodes.indexOf(node)]?.daemon === 'stopped') return ok('');
    const result = await runScript(node, '"$@"', {
      args,
      timeoutMs: (SHUTDOWN_MINUTES + 1) * 60_000,
    });
    // A node that is alone fails because it knows nothing about its peer. The next step examines both hosts.
    return states.every(({ daemon }) => daemon === 'paired') ? result : ok('');
  });
}

async function conclude({ shell, noStart }: Job): Promise<Outcome<string>> {
  if (noStart) {
    printShellInfo(
      shell,
      'the cluster is renumbered and stopped; boot both hosts with their new addresses',
    );
    return ok('');
  }
  const verified = await verifyPair(shell);
  if (!verified.ok)
    return fail(`the cluster has the new addresses, but ${verified.fault}; see crm status`);
  for (const text of verified.value) printShellWarning(shell, text);
  printShellInfo(shell, 'the cluster is running with the new addresses');
  return ok('');
}

function refuse(reasons: readonly string[]): Outcome<never> {
  return fail({ errors: [...new Set(reasons)], code: EXIT_REFUSED });
}
