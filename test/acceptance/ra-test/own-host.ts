/** Runs `crm ra test` in a disposable simulated host that is created for a single agent. */
import { fileURLToPath } from 'node:url';
import type { AgentTestReport } from '@holdfast/agent-tester';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';

/** The path is relative to dist-test. */
const HOST = fileURLToPath(new URL('../../../acceptance/ra-test/host.sh', import.meta.url));
const CRM = programPath('crm');
const UNSHARE = 'unshare --mount --net --pid --fork --kill-child --mount-proc';

export type AgentParameters = Readonly<Record<string, string>>;

/** Returns the test report for an agent. `file` is a path or `ocf:PROVIDER:TYPE`. `prefix` prepares the host. */
export async function testAgentOnOwnHost(
  file: string,
  parameters: AgentParameters = {},
  prefix: readonly string[] = [],
): Promise<AgentTestReport> {
  const pairs = Object.entries(parameters).map(([name, value]) => `${name}=${value}`);
  const crm = [process.execPath, CRM, 'ra', 'test', file, ...pairs, '--json'];
  const { out, err } = await runProgram([...UNSHARE.split(' '), 'sh', HOST, ...prefix, ...crm]);
  if (!out.startsWith('{')) throw new Error(`crm ra test ${file}: ${err || out}`);
  return JSON.parse(out) as AgentTestReport;
}

/** Rejects if the reported violations differ from `expected`, or if the agent could not run. */
export async function expectAgentFaults(
  file: string,
  parameters: AgentParameters = {},
  expected: readonly RegExp[] = [],
  prefix: readonly string[] = [],
): Promise<void> {
  const { checks, obstacle } = await testAgentOnOwnHost(file, parameters, prefix);
  if (obstacle !== undefined) throw new Error(`it does not run here: ${obstacle}`);
  const faults = checks.flatMap((check) => check.faults);
  const unexpected = faults.filter((fault) => !expected.some((pattern) => pattern.test(fault)));
  const missed = expected.filter((pattern) => !faults.some((fault) => pattern.test(fault)));
  const problems = [...unexpected, ...missed.map((pattern) => `not reported: ${pattern.source}`)];
  if (problems.length > 0) throw new Error(problems.join('\n'));
}
