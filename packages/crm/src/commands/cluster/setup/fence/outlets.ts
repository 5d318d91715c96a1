/** Shows the outlets of a PDU before the user chooses one. */
import { milliseconds, nodeName, redactSecrets, SECRET_IN_FILE } from '@holdfast/base';
import type { SetupQuestion } from '@holdfast/bootstrap';
import type { CrmShell } from '../../../../core/shell.ts';
import { runLocalFenceAgent } from '../../../../host/local-agents.ts';

const LIST_MS_MAX = 20_000;

/** A failure is only a warning, because the PDU may need parameters that are set after the setup. */
export async function printOutlets(shell: CrmShell, { outletsOf }: SetupQuestion): Promise<void> {
  if (outletsOf === undefined) return;
  const { agent, parameters } = outletsOf;
  if (Object.values(parameters).includes(SECRET_IN_FILE)) return;
  shell.io.err(`Outlets of ${parameters['ip'] ?? ''}:\n`);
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
