/** Shows the outlets of a PDU before the user chooses one. */
import { milliseconds, nodeName, redactSecrets, SECRET_IN_FILE } from '@holdfast/base';
import type { SetupQuestion } from '@holdfast/bootstrap';
import type { CrmShell } from '../shell.ts';

const LIST_MS_MAX = 20_000;

/**
 * Returns a function to call before each prompt and after the last one. It lists the outlets for the questions that
 * have been reached. The community is asked for after the outlet, so a PDU is listed again if that answer changes it.
 */
export function outletPrinter(
  shell: CrmShell,
): (questions: readonly SetupQuestion[], next: SetupQuestion | undefined) => Promise<void> {
  const listed = new Map<string, string>();
  return async (questions, next) => {
    for (const question of questions.filter((each) => each === next || listed.has(each.option))) {
      const access = JSON.stringify(question.outletsOf ?? null);
      if (listed.get(question.option) !== access) await printOutlets(shell, question);
      listed.set(question.option, access);
    }
  };
}

/** A failure is only a warning, because the PDU may need parameters that are set after the setup. */
export async function printOutlets(
  shell: CrmShell,
  { outletsOf }: Pick<SetupQuestion, 'outletsOf'>,
): Promise<void> {
  if (outletsOf === undefined) return;
  const { agent, parameters } = outletsOf;
  if (Object.values(parameters).includes(SECRET_IN_FILE)) return;
  shell.io.err(`Outlets of ${parameters['ip'] ?? ''}:\n`);
  const { runLocalFenceAgent } = await import('../../host/local-agents.ts');
  const { code, output, timedOut } = await runLocalFenceAgent(shell.options.root, {
    device: agent,
    agent,
    action: 'list',
    target: nodeName('localhost'),
    plug: '',
    parameters,
    timeoutMs: milliseconds(LIST_MS_MAX),
  });
  if (code !== 0) {
    const detail = timedOut ? `no response within ${LIST_MS_MAX / 1000} s` : output.trim();
    shell.io.err(`WARNING: the outlets cannot be listed: ${redactSecrets(detail, parameters)}\n`);
    return;
  }
  const rows = [...output.matchAll(/^([\d:]+),(.*)$/gm)];
  const width = Math.max(...rows.map(([, plug = '']) => plug.length));
  for (const [, plug = '', name = ''] of rows)
    shell.io.err(`  ${`${plug.padStart(width)}  ${name}`.trimEnd()}\n`);
}
