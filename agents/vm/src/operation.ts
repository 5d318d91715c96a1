/** The agent's parameters, and the commands that it runs within the time limit of an operation. */
import {
  type Context,
  describeFailedCommand,
  fail,
  type HostSystem,
  ok,
  operationBudgetMs,
  type Outcome,
  type Result,
} from '@holdfast/agent';
import { type GuestRunner, LIBVIRT_URI, VIRTUAL_DOMAIN_AGENT, virshCommand } from '@holdfast/guest';

export const PARAMETERS = {
  config: {
    type: 'string',
    required: true,
    unique: true,
    pattern: '^/',
    shortdesc: 'Domain definition',
    longdesc: 'The absolute path of the XML file. Each node needs an identical copy.',
  },
  volume: {
    type: 'string',
    required: true,
    unique: true,
    pattern: '^\\w[\\w.+-]*$',
    shortdesc: 'DRBD resource',
    longdesc: 'Holds the disks, the UEFI variables and the TPM state of the guest.',
  },
  shutdown_timeout: {
    type: 'duration',
    default: '120s',
    reloadable: true,
    shortdesc: 'How long the guest may take to shut down before it is destroyed',
    longdesc: 'The wait is shortened if the stop operation would time out first.',
  },
  migration_transport: {
    type: 'string',
    default: 'ssh',
    values: ['auto', 'tcp', 'ssh'],
    reloadable: true,
    shortdesc: "How the guest's memory is sent to DRBD's address on the other node",
    longdesc:
      'ssh is encrypted. tcp is faster, but sends the memory with all its keys in plain text, to a port from 49152 to 49215. auto uses tcp unless those ports are blocked.',
  },
  migration_speed: {
    type: 'integer',
    default: 0,
    minimum: 0,
    reloadable: true,
    shortdesc: 'Bandwidth limit of a live migration, in MiB/s',
    longdesc: '0 means no limit.',
  },
} as const;

type GuestContext = Context<typeof PARAMETERS>;

export type Operation = GuestContext & {
  readonly system: HostSystem;
  readonly remainingMs: () => number;
};

/** Applies if the caller has given no timeout. */
const DEFAULT_BUDGET_MS = 175_000;
const QUERY_MS = 10_000;
const TIMED_OUT = 'timed out';

/** With this message, the target's QEMU exits before it has run the guest. libvirt quotes it on a later line. */
export const LOAD_FAILURE = 'load of migration failed';
const ERROR_LINE = new RegExp(`^(?:.*(?=${LOAD_FAILURE})|error: )(.*)`, 'gm');

export function asAction(
  perform: (operation: Operation) => Promise<Outcome>,
): (context: GuestContext) => Promise<Outcome> {
  return (context) => {
    const { system, monotonicNow } = context;
    if (system === undefined) throw new Error('the agent context has no access to /proc');
    const budgetMs = operationBudgetMs(context);
    const deadline = monotonicNow() + (Number.isFinite(budgetMs) ? budgetMs : DEFAULT_BUDGET_MS);
    return perform({ ...context, system, remainingMs: () => deadline - monotonicNow() });
  };
}

/** Returns the operation with a deadline after `limitMs`, or after a share of the remaining time if that is earlier. */
export function within(operation: Operation, limitMs: number, share = 0.5): Operation {
  const remainingMs = Math.max(0, operation.remainingMs());
  const reserveMs = remainingMs - Math.min(limitMs, remainingMs * share);
  return { ...operation, remainingMs: () => operation.remainingMs() - reserveMs };
}

/** Returns false if the time runs out or the operation is canceled first. */
export async function waitUntil(
  operation: Operation,
  isDone: () => boolean | Promise<boolean>,
  intervalMs = 50,
): Promise<boolean> {
  while (!(await isDone())) {
    if (operation.remainingMs() <= intervalMs || operation.signal.aborted) return false;
    await operation.sleep(intervalMs);
  }
  return true;
}

export async function runCommand(
  operation: Operation,
  words: readonly string[],
): Promise<Result<string, string>> {
  const limitMs = Math.floor(operation.remainingMs());
  if (limitMs <= 0 || operation.signal.aborted) return fail(TIMED_OUT);
  const ran = await operation.run(words, {
    directory: '/',
    timeoutMs: limitMs,
    abandonsOnTimeout: true,
    killsChildren: true,
  });
  if (ran.code === 0) return ok(ran.stdout);
  if (operation.remainingMs() < 100) return fail(TIMED_OUT);
  // The last error of virsh is more specific than the exit reason of VirtualDomain, which follows it.
  const specific = [...`${ran.stdout}\n${ran.stderr}`.matchAll(ERROR_LINE)].at(-1)?.[1];
  return fail(specific ?? describeFailedCommand(ran).replace(/^ocf-exit-reason:/, ''));
}

export function runnerOf(operation: Operation): GuestRunner {
  return (words) => runCommand(operation, words);
}

export function virsh(
  operation: Operation,
  command: string,
  name: string,
  ...words: readonly string[]
): Promise<Result<string, string>> {
  return runCommand(within(operation, QUERY_MS), virshCommand(command, '--domain', name, ...words));
}

export function runVirtualDomain(
  operation: Operation,
  action: 'start' | 'stop' | 'migrate_to',
  parameters: Readonly<Record<string, string>> = {},
): Promise<Result<string, string>> {
  const all = {
    config: operation.parameters.config,
    hypervisor: LIBVIRT_URI,
    // By default, VirtualDomain writes these values to the cluster's configuration.
    autoset_utilization_cpu: 'false',
    autoset_utilization_host_memory: 'false',
    autoset_utilization_hv_memory: 'false',
    // These parameters of this agent are in the environment if it runs as an executable.
    migration_transport: '',
    migration_speed: '0',
    CRM_meta_timeout: `${Math.floor(operation.remainingMs())}`,
    ...parameters,
  };
  return runCommand(operation, [
    ...['env', 'LC_ALL=C', 'OCF_ROOT=/usr/lib/ocf', `OCF_RESOURCE_INSTANCE=${operation.resource}`],
    ...['OCF_RESOURCE_PROVIDER=heartbeat', 'OCF_RESOURCE_TYPE=VirtualDomain'],
    ...Object.entries(all).map(([name, value]) => `OCF_RESKEY_${name}=${value}`),
    ...[VIRTUAL_DOMAIN_AGENT, action],
  ]);
}
