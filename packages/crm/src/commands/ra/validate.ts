/** Implements `crm ra validate`, which checks whether an agent accepts the given parameters. */
import { milliseconds, redactSecrets, resourceId } from '@holdfast/base';
import { emptyCib, type XmlElement } from '@holdfast/cib';
import { nvpairValues, parseCrmObject } from '@holdfast/crm-language';
import { withLocalAgents } from '../../host/local-agents.ts';
import { fetchAgentMetadata } from '../../core/agents.ts';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { checkObject } from '../../core/draft/checks.ts';
import { knownPrivateNames } from '../../core/cib/private-parameters.ts';

const VALIDATE_MS_MAX = 20_000;
/** Placeholder ID for the resource, which does not really exist. */
const ID = 'validated';

/**
 * Validates the parameters against the agent's metadata and then, if possible, with the agent's validate-all action.
 */
export async function validateAgentParameters(
  shell: CrmShell,
  agent: string,
  pairs: readonly string[],
): Promise<ShellExitCode> {
  const words = ['primitive', ID, agent, ...(pairs.length === 0 ? [] : ['params', ...pairs])];
  const parsed = parseCrmObject(words);
  if (!parsed.ok) return reportShellError(shell, parsed.fault);
  const checked = await checkObject(shell, emptyCib(), parsed.value, words);
  if (!checked.ok) {
    for (const { text } of checked.fault) reportShellError(shell, text);
    return SHELL_EXIT_FAILED;
  }
  if (checked.value.kind !== 'resource') return SHELL_EXIT_FAILED;
  const { element } = checked.value;
  if (!(await canValidate(shell, element))) {
    shell.io.out("The parameters match the agent's metadata.\n");
    return SHELL_EXIT_OK;
  }
  return runValidation(shell, element);
}

/** Returns true if validate-all can be run. This requires root, because the cluster runs agents as root. */
async function canValidate(shell: CrmShell, { attributes }: XmlElement): Promise<boolean> {
  const { class: standard = '', provider = '', type = '' } = attributes;
  if (standard !== 'ocf' || process.geteuid?.() !== 0) return false;
  const metadata = await fetchAgentMetadata(shell, `${standard}:${provider}:${type}`);
  return metadata.ok && metadata.value.actions.some(({ name }) => name === 'validate-all');
}

async function runValidation(shell: CrmShell, element: XmlElement): Promise<ShellExitCode> {
  const { provider = '', type = '' } = element.attributes;
  const parameters = nvpairValues(element, 'instance_attributes');
  const {
    rc,
    reason,
    output,
    warnings = [],
  } = await withLocalAgents(shell.options.root, (agents) =>
    agents.runDirectly({
      resource: resourceId(ID),
      agent: { class: 'ocf', provider, type },
      task: 'validate-all',
      intervalMs: milliseconds(0),
      timeoutMs: milliseconds(VALIDATE_MS_MAX),
      startDelayMs: milliseconds(0),
      parameters,
      userData: '',
    }),
  );
  if (rc === 0) {
    for (const { message } of warnings) printShellWarning(shell, message);
    shell.io.out('The agent accepts these parameters.\n');
    return SHELL_EXIT_OK;
  }
  const privateNames = knownPrivateNames(shell);
  const said = redactSecrets(output.trim(), parameters, privateNames);
  if (said !== '') shell.io.err(`${said}\n`);
  const why =
    reason === '' ? `validate-all returned ${rc}` : redactSecrets(reason, parameters, privateNames);
  return reportShellError(shell, `the agent rejected these parameters: ${why}`);
}
