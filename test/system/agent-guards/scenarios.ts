/** The scenarios in service.sh and filesystem.sh, and how to run one. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';

export type GuardedAgent = 'service' | 'filesystem';

/** From dist-test. */
export const CHECKOUT = join(import.meta.dirname, '../../../..');

const UNSHARE = 'unshare --mount --net --pid --fork --kill-child --mount-proc'.split(' ');

function scriptOf(agent: GuardedAgent): string {
  return join(CHECKOUT, 'test/system/agent-guards', `${agent}.sh`);
}

/** The functions after the line `# Scenarios`. */
export function listScenarios(agent: GuardedAgent): readonly string[] {
  const [, scenarios = ''] = readFileSync(scriptOf(agent), 'utf8').split('\n# Scenarios\n');
  return scenarios.match(/^\w+(?=\(\))/gm) ?? [];
}

export function holdfastAgent(checkout: string, agent: GuardedAgent): string {
  return join(checkout, 'agents/ocf/holdfast', agent);
}

/** Rejects if the scenario cannot be set up. */
export async function runScenario(
  agent: GuardedAgent,
  executable: string,
  scenario: string,
): Promise<{ readonly isHandled: boolean; readonly log: string }> {
  const { code, out, err } = await runProgram([
    ...UNSHARE,
    'sh',
    scriptOf(agent),
    executable,
    scenario,
  ]);
  if (code !== 0 && code !== 1) throw new Error(`${scenario} cannot be set up: ${err}`);
  return { isHandled: code === 0, log: out + err };
}
