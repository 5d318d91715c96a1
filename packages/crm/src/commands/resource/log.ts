/**
 * `crm resource log`: shows the output of a resource's agent and service, collected from the daemons of all members.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { XmlElement } from '@holdfast/cib';
import type { RpcLogPart, RpcLogPosition } from '@holdfast/ipc';
import { cibNodeNames, fetchCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { resolvePrimitives } from '../../core/cib/resource-names.ts';

export type ResourceLogInput = {
  readonly resource: string;
  readonly node: string | undefined;
  readonly lines: number | undefined;
  readonly follow: boolean;
};

/** The logs of one primitive on one node. */
type Source = {
  readonly resource: string;
  readonly node: string;
  /** Undefined until the first successful read. */
  positions: Readonly<Record<string, RpcLogPosition>> | undefined;
  /** The last error. The same error is not printed again while the log is being followed. */
  error: string | undefined;
};

const LINES_DEFAULT = 50;
const POLL_MS = 500;
/** Errors that a retry cannot resolve. */
const FINAL_ERRORS: ReadonlySet<string> = new Set([
  ...['forbidden', 'unknown-node', 'unknown-resource', 'invalid'],
]);

export async function showResourceLog(
  shell: CrmShell,
  input: ResourceLogInput,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const found = resolvePrimitives(read.value.cib, [input.resource.replace(/:\d+$/, '')]);
  if (!found.ok) return reportShellError(shell, found.fault);
  const nodes = input.node === undefined ? await nodeNames(shell, read.value.cib) : [input.node];
  const primitives = found.value;
  const sources = nodes.flatMap((node) =>
    primitives.map(({ attributes: { id = '' } }): Source => ({
      resource: id,
      node,
      positions: undefined,
      error: undefined,
    })),
  );
  const printer = {
    shell,
    lines: input.lines ?? LINES_DEFAULT,
    heading: '',
    isOnlyNode: nodes.length === 1,
  };
  const failure = await printNewLines(printer, sources);
  if (failure !== undefined) return failure;
  for (const { attributes } of primitives.filter((each) => each.attributes['class'] === 'systemd'))
    printShellInfo(
      shell,
      `the unit's full output is in the journal on the node where it runs: journalctl -u ${attributes['type'] ?? ''}`,
    );
  if (input.follow) return follow(printer, sources);
  if (sources.length > 0 && sources.every(({ error }) => error !== undefined))
    return SHELL_EXIT_FAILED;
  if (printer.heading === '')
    printShellInfo(shell, `nothing has been logged for ${input.resource}`);
  return SHELL_EXIT_OK;
}

/** Returns the node names, including absent nodes, so that the user can see whose logs are missing. */
async function nodeNames(shell: CrmShell, cib: XmlElement): Promise<readonly string[]> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const members = status.ok ? [status.value.node, ...status.value.ring.members] : [];
  return [...new Set([...cibNodeNames(cib), ...members])].sort();
}

type Printer = {
  readonly shell: CrmShell;
  readonly lines: number;
  readonly isOnlyNode: boolean;
  /** The most recently printed heading. */
  heading: string;
};

async function follow(printer: Printer, sources: readonly Source[]): Promise<ShellExitCode> {
  const interrupt = new AbortController();
  const restore = printer.shell.io.onInterrupt?.(() => {
    interrupt.abort();
  });
  try {
    while (!interrupt.signal.aborted) {
      await sleep(POLL_MS);
      const failure = await printNewLines(printer, sources);
      if (failure !== undefined) return failure;
    }
    return SHELL_EXIT_OK;
  } finally {
    restore?.();
  }
}

/** Prints new log lines, sending one request at a time. Returns an exit code if the command cannot continue. */
async function printNewLines(
  printer: Printer,
  sources: readonly Source[],
): Promise<ShellExitCode | undefined> {
  const { shell, lines } = printer;
  for (const source of sources) {
    const { resource, node, positions } = source;
    const params = { resource, node, lines, ...(positions && { positions }) };
    const answer = await callDaemonFromShell(shell, 'resource.log', params);
    if (answer.ok) {
      const { parts } = answer.value;
      for (const part of parts) printPart(printer, node, part);
      source.positions = Object.fromEntries(parts.map(({ file, position }) => [file, position]));
      source.error = undefined;
      continue;
    }
    const { code, message } = answer.fault;
    // The configuration may name a node that has been removed from corosync.conf.
    const isFinal = code === 'unknown-node' ? printer.isOnlyNode : FINAL_ERRORS.has(code);
    if (isFinal) return reportShellDaemonFault(shell, answer.fault);
    if (sources.every(({ error }) => error !== message)) printShellWarning(shell, message);
    source.error = message;
  }
  return undefined;
}

function printPart(printer: Printer, node: string, { file, text }: RpcLogPart): void {
  if (text === '') return;
  const heading = `==> ${node}: ${file} <==\n`;
  const gap = printer.heading === '' ? '' : '\n';
  printer.shell.io.out(heading === printer.heading ? text : `${gap}${heading}${text}`);
  printer.heading = heading;
}
