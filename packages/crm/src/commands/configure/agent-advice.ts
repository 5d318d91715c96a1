/** Implements `default-timeouts` and `validate-all`, which consult the agent of a configured primitive. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import {
  findCrmObject,
  nvpairValues,
  suggestCrmObject,
  withRecommendedTimeouts,
} from '@holdfast/crm-language';
import { readClusterFromXml } from '@holdfast/crm-status';
import { primitivesOf } from '@holdfast/status';
import { fetchAgentMetadata } from '../../core/agents.ts';
import {
  type ConfigureDraft,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { agentNameOf } from '../../core/draft/checks.ts';

type Primitive = {
  readonly element: XmlElement;
  /** The primitive's template or, if it has none, the primitive itself. */
  readonly source: XmlElement;
};

function findPrimitive(cib: XmlElement, id: string): Result<Primitive, string> {
  const element = findCrmObject(cib, id);
  if (element === undefined)
    return fail(`object ${id} does not exist.${suggestCrmObject(cib, id)}`);
  if (!/^(primitive|template)$/.test(element.name)) return fail(`${id} is not a primitive`);
  const { template } = element.attributes;
  const source = template === undefined ? element : findCrmObject(cib, template);
  return source ? ok({ element, source }) : fail(`there is no template ${template ?? ''}`);
}

export async function setDefaultTimeouts(
  shell: CrmShell,
  draft: ConfigureDraft,
  ids: readonly string[],
): Promise<ShellExitCode> {
  let { cib } = draft;
  const parts = readClusterFromXml(cib, shell.io.now()).resources.flatMap(primitivesOf);
  for (const id of ids) {
    const found = findPrimitive(cib, id);
    if (!found.ok) return reportShellError(shell, found.fault);
    const { element, source } = found.value;
    if (source !== element)
      return reportShellError(shell, `${id} inherits its operations; name its template instead`);
    const metadata = await fetchAgentMetadata(shell, agentNameOf(source));
    if (!metadata.ok) return reportShellDaemonFault(shell, metadata.fault);
    const migrates = parts.some(
      ({ primitive, isMigratable }) =>
        isMigratable && (primitive?.template ?? primitive?.id) === id,
    );
    const changed = withRecommendedTimeouts(cib, element, metadata.value.actions, migrates);
    if (!changed.ok) return reportShellError(shell, changed.fault);
    cib = changed.value;
  }
  draft.cib = cib;
  return SHELL_EXIT_OK;
}

export async function validatePrimitive(
  shell: CrmShell,
  { cib }: ConfigureDraft,
  id: string,
): Promise<ShellExitCode> {
  const found = findPrimitive(cib, id);
  if (!found.ok) return reportShellError(shell, found.fault);
  const { element, source } = found.value;
  const parameters = {
    ...nvpairValues(source, 'instance_attributes'),
    ...nvpairValues(element, 'instance_attributes'),
  };
  const pairs = Object.entries(parameters).map(([name, value]) => `${name}=${value}`);
  const { validateAgentParameters } = await import('../ra/validate.ts');
  return validateAgentParameters(shell, agentNameOf(source), pairs);
}
