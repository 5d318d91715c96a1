/** Checks both nodes, and then leads them through the steps in `node-steps.ts`. */
import { fail, ok, type Result } from '@holdfast/base';
import type { ChangeReport, Difference } from '../../../core/change-report.ts';
import {
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { crmOnHost } from '../../../host/cluster-hosts.ts';
import { readOwnCorosyncConf } from '../../../host/corosync-file.ts';
import { isSystemdNode } from '../../../host/service.ts';
import { checkFloatingAddress } from '../../../workloads/common/address.ts';
import { confirmPlan } from '../../../change/confirm.ts';
import { onBothNodes, runScript } from '../../../change/nodes.ts';
import { isInRule, parseMapping } from './mapping.ts';
import {
  mappingText,
  type NodeInspection,
  type NodeStep,
  ORIGINALS_DIRECTORY,
} from './node-steps.ts';
import { connectPair, type Renumbering, runStep } from './pair.ts';
import { verifyPair } from './verify.ts';

type Options = { readonly noStart: boolean; readonly yes: boolean; readonly dryRun: boolean };
type Job = Renumbering & Options & { readonly report: ChangeReport };
type Plan = Job & {
  readonly states: readonly NodeInspection[];
  readonly steps: readonly NodeStep[];
};

const EXIT_REFUSED: ShellExitCode = 3;
const SHUTDOWN_MINUTES = 20;

export async function renumberCluster(
  shell: CrmShell,
  report: ChangeReport,
  words: readonly string[],
  options: Options,
): Promise<ShellExitCode> {
  const mapping = parseMapping(words);
  if (!mapping.ok) return reportShellError(shell, mapping.fault, SHELL_EXIT_USAGE);
  if (!isSystemdNode(shell.options.root))
    return refuse(shell, ['systemd does not manage this node']);
  if (process.geteuid?.() !== 0)
    return reportShellError(shell, 'this command requires root; run it with sudo');
  const own = await readOwnCorosyncConf(shell);
  if (!own.ok) return reportShellError(shell, own.fault);
  const nodes = await connectPair(shell, own.value.conf, mapping.value);
  if (!nodes.ok) return refuse(shell, [nodes.fault]);
  try {
    return await renumberPair(shell, {
      ...options,
      report,
      nodes: nodes.value,
      mapping: mapping.value,
    });
  } finally {
    for (const { access } of nodes.value) access.end();
  }
}

export async function renumberPair(shell: CrmShell, job: Job): Promise<ShellExitCode> {
  const inspected = await runStep<NodeInspection>(job, 'inspect');
  if (!inspected.ok) return refuse(shell, [inspected.fault]);
  const states = inspected.value;
  if (states[0].identity !== states[1].identity)
    return refuse(shell, [
      `the host that responds for ${job.nodes[1].name} has another cluster name or key; check the addresses`,
    ]);
  const other = states
    .flatMap(({ unfinished }) => unfinished ?? [])
    .find((text) => text !== mappingText(job.mapping));
  if (other !== undefined)
    return refuse(shell, [`a renumbering is unfinished; first run crm cluster renumber ${other}`]);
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
    return reportShellError(
      shell,
      `${unused.text}: the cluster uses neither side; see crm corosync show and crm configure show`,
      SHELL_EXIT_USAGE,
    );
  const steps = remainingSteps(states, job.noStart);
  if (steps.length > 0) return confirmAndApply(shell, { ...job, states, steps });
  printShellInfo(shell, 'the cluster already has these addresses; nothing was changed');
  return job.noStart || job.dryRun ? SHELL_EXIT_OK : finish(shell, job);
}

function remainingSteps(states: readonly NodeInspection[], noStart: boolean): readonly NodeStep[] {
  const start: readonly NodeStep[] = noStart ? [] : ['start'];
  const blocked = states.filter(({ unfinished }) => unfinished !== undefined).length;
  const differs = states.some(({ found }) => found.some((each) => each.current !== each.requested));
  if (differs || blocked === states.length)
    return ['stop', 'block', 'rewrite', 'release', ...start];
  if (blocked > 0) return ['release', ...start];
  return states.every(({ daemon }) => daemon === 'paired') ? [] : start;
}

async function confirmAndApply(shell: CrmShell, plan: Plan): Promise<ShellExitCode> {
  const { report, steps, yes } = plan;
  if (steps.includes('rewrite')) {
    report.differs(listDifferences(plan));
    const refusals = await findObstacles(plan);
    if (refusals.length > 0) return refuse(shell, refusals);
    printWarnings(shell, plan);
    shell.io.out('All resources and both daemons will be stopped for the change.\n');
  } else shell.io.out('The files already have the new addresses; only the start remains.\n');
  if (plan.dryRun) {
    report.changed();
    return SHELL_EXIT_OK;
  }
  const confirmed = await confirmPlan(shell, [], { yes, overwrite: [] });
  if (!confirmed.ok) return reportShellError(shell, confirmed.fault.join('\n'), SHELL_EXIT_UNSAFE);
  report.changed();
  const applied = await apply(shell, plan);
  return applied.ok
    ? finish(shell, plan)
    : reportShellError(
        shell,
        `${applied.fault}\n  To continue, repeat this command on either node`,
      );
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

function printWarnings(shell: CrmShell, { nodes, states }: Plan): void {
  for (const text of new Set(states.flatMap(({ warnings }) => warnings))) {
    const affected = nodes.filter((_, index) => states[index]?.warnings.includes(text) === true);
    printShellWarning(shell, `${affected.map(({ name }) => name).join(', ')}: ${text}`);
  }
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

async function apply(shell: CrmShell, plan: Plan): Promise<Result<unknown, string>> {
  if (plan.steps.includes('stop')) {
    shell.io.out('Stopping the cluster …\n');
    const stopped = await shutDown(plan);
    if (!stopped.ok) return fail(`${stopped.fault}; no address was changed`);
  }
  for (const step of plan.steps) {
    if (step === 'rewrite')
      shell.io.out(`Changing the files; the originals are kept in /${ORIGINALS_DIRECTORY} …\n`);
    if (step === 'start') shell.io.out('Starting the cluster …\n');
    const done = await runStep(plan, step);
    if (!done.ok) return done;
  }
  return ok(undefined);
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

async function finish(shell: CrmShell, { noStart }: Options): Promise<ShellExitCode> {
  if (noStart) {
    printShellInfo(
      shell,
      'the cluster is renumbered and stopped; boot both hosts with their new addresses',
    );
    return SHELL_EXIT_OK;
  }
  const verified = await verifyPair(shell);
  if (!verified.ok)
    return reportShellError(
      shell,
      `the cluster has the new addresses, but ${verified.fault}; see crm status`,
    );
  for (const text of verified.value) printShellWarning(shell, text);
  printShellInfo(shell, 'the cluster is running with the new addresses');
  return SHELL_EXIT_OK;
}

function refuse(shell: CrmShell, reasons: readonly string[]): ShellExitCode {
  for (const reason of new Set(reasons)) reportShellError(shell, reason);
  printShellInfo(shell, 'nothing was changed');
  return EXIT_REFUSED;
}
