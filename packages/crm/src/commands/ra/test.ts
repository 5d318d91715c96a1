/** Implements `crm ra test`, which checks that an agent behaves as the cluster requires. */
import { agentCheckText, agentTestReportText, testAgent } from '@holdfast/agent-tester';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_INTERRUPTED,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';

export type AgentTestInput = {
  readonly file: string;
  /** The parameters, each as `NAME=VALUE`. */
  readonly pairs: readonly string[];
  readonly isJson: boolean;
};

const ENDING_SIGNALS = ['SIGTERM', 'SIGHUP'] as const;

export async function runAgentTest(
  shell: CrmShell,
  { file, pairs, isJson }: AgentTestInput,
): Promise<ShellExitCode> {
  const wrong = pairs.find((pair) => !/^[^=]+=/.test(pair));
  if (wrong !== undefined)
    return reportShellError(
      shell,
      `"${wrong}" is not a valid parameter: use NAME=VALUE`,
      SHELL_EXIT_USAGE,
    );
  const parameters = pairs.map((pair) => {
    const at = pair.indexOf('=');
    return [pair.slice(0, at), pair.slice(at + 1)] as const;
  });
  const ending = new AbortController();
  // The service under test must not outlive the test.
  const end = (): void => {
    ending.abort();
  };
  const forget = shell.io.onInterrupt?.(end);
  for (const signal of ENDING_SIGNALS) process.once(signal, end);
  const tested = await testAgent({
    file,
    parameters: Object.fromEntries(parameters),
    signal: ending.signal,
    onCheck: (check) => {
      if (!isJson) shell.io.out(agentCheckText(check));
    },
  });
  forget?.();
  for (const signal of ENDING_SIGNALS) process.removeListener(signal, end);
  if (ending.signal.aborted) return SHELL_EXIT_INTERRUPTED;
  if (!tested.ok) return reportShellError(shell, tested.fault);
  const text = isJson
    ? `${JSON.stringify(tested.value, undefined, 2)}\n`
    : `\n${agentTestReportText(tested.value)}`;
  shell.io.out(text);
  return tested.value.outcome === 'passed' ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}
