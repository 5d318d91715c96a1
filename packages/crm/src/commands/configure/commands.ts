/** Implements the `configure` commands that read or modify the draft. */
import {
  childElements,
  CLUSTER_PROPERTIES,
  effectiveOptionItems,
  findOption,
  mergeNvSets,
  parseBoolean,
  readConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import {
  cibSectionElements,
  eraseDraft,
  everyResourceElement,
  findCrmObject,
  findResourceElement,
  moveConstraintsOut,
  nvpairValue,
  removeCrmObject,
  showSelectedObjects,
  takeObscuredNames,
  suggestCrmObject,
} from '@holdfast/crm-language';
import { activeNodesOf, readClusterFromXml } from '@holdfast/crm-status';
import {
  askConfirmation,
  type ConfigureDraft,
  type CrmShell,
  printShellInfo,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { withCibStatus } from '../../core/cib/change.ts';
import { fetchPrivateNames } from '../../core/cib/private-parameters.ts';
import { withCurrentRecords } from '../../core/cib/data-records.ts';
import { changeDraft } from '../../core/draft/objects.ts';

/** Implements `show [xml] [selection]`. */
export async function showObjects(
  shell: CrmShell,
  draft: ConfigureDraft,
  words: readonly string[],
): Promise<ShellExitCode> {
  const { names, selection } = takeObscuredNames(draft.cib, words);
  const privateNames = [...(await fetchPrivateNames(shell, [draft.cib])), ...names];
  const shown = showSelectedObjects({ ...draft, privateNames }, selection);
  if (!shown.ok) return reportShellError(shell, shown.fault);
  shell.io.out(shown.value.text);
  return SHELL_EXIT_OK;
}

export async function removeObjects(
  shell: CrmShell,
  draft: ConfigureDraft,
  words: readonly string[],
): Promise<ShellExitCode> {
  const isForced = shell.options.isForced || words.some((word) => /^(--force|-f)$/.test(word));
  const named = words.filter((word) => !/^(--force|-f)$/.test(word));
  const dependent = primitivesOfTemplates(draft.cib, named);
  const ids = [...dependent, ...named];
  const missing = ids.filter((id) => findCrmObject(draft.cib, id) === undefined);
  for (const id of missing)
    reportShellError(shell, `object ${id} does not exist.${suggestCrmObject(draft.cib, id)}`);
  if (missing.length > 0) return SHELL_EXIT_FAILED;
  const running = await runningResources(
    shell,
    draft,
    ids.filter((id) => findResourceElement(draft.before, id) !== undefined),
  );
  if (running.length > 0 && !isForced)
    return reportShellError(shell, whyNotRemoved(draft.before, running), SHELL_EXIT_UNSAFE);
  for (const id of dependent) printShellInfo(shell, `${id} was deleted along with its template`);
  let next = draft.cib;
  for (const id of ids) {
    const moved = moveConstraintsOut(next, id);
    const removal = removeCrmObject(moved.cib, id);
    if (removal === undefined) continue;
    for (const note of [...moved.notes, ...removal.notes]) printShellInfo(shell, note);
    next = removal.cib;
  }
  draft.cib = next;
  return SHELL_EXIT_OK;
}

/** Returns the primitives, other than those in `ids`, that cannot exist without one of the templates in `ids`. */
function primitivesOfTemplates(cib: XmlElement, ids: readonly string[]): readonly string[] {
  return everyResourceElement(cib).flatMap(({ attributes: { id = '', template } }) =>
    template !== undefined && ids.includes(template) && !ids.includes(id) ? [id] : [],
  );
}

function whyNotRemoved(cib: XmlElement, running: readonly string[]): string {
  const isStopping = running.every((id) => {
    const resource = findResourceElement(cib, id);
    return resource && nvpairValue(resource, 'meta_attributes', 'target-role') === 'Stopped';
  });
  const [names, command] = [running.join(', '), `resource stop ${running.join(' ')}`];
  const one = running.length === 1;
  if (isStopping)
    return `${names} ${one ? 'is' : 'are'} still stopping; run "crm -w ${command}" to wait for the stop to complete`;
  return `${names} ${one ? 'is running; stop it' : 'are running; stop them'} first (crm -w ${command}), or use delete --force`;
}

async function runningResources(
  shell: CrmShell,
  { before }: ConfigureDraft,
  ids: readonly string[],
): Promise<readonly string[]> {
  // No resources run in a copy of the configuration.
  if (shell.cibFile !== undefined || ids.length === 0) return [];
  const cluster = readClusterFromXml(await withCibStatus(shell, before), shell.io.now());
  return ids.filter((id) => activeNodesOf(cluster, id).length > 0);
}

export function showProperty(
  shell: CrmShell,
  draft: ConfigureDraft,
  name: string | undefined,
  isBoolean: boolean,
): ShellExitCode {
  if (name === undefined) {
    for (const option of CLUSTER_PROPERTIES) shell.io.out(`${option.name}\n`);
    return SHELL_EXIT_OK;
  }
  const setTag = 'cluster_property_set';
  const pairs = cibSectionElements(draft.cib, 'crm_config').flatMap((set) => childElements(set));
  const [pair] = effectiveOptionItems(
    pairs,
    { setTag, name },
    ({ attributes }) => attributes['name'],
  );
  // If there are several sets, the first in the document does not necessarily take precedence.
  const merged = [...mergeNvSets(readConfiguration(draft.cib).configuration.properties)];
  const [effective] = effectiveOptionItems(merged, { setTag, name }, ([each]) => each);
  const value =
    effective?.[1] ?? pair?.attributes['value'] ?? findOption(CLUSTER_PROPERTIES, name)?.fallback;
  if (value === undefined) return reportShellError(shell, `unknown property ${name}`);
  shell.io.out(`${isBoolean ? String(parseBoolean(value) === true) : value}\n`);
  return SHELL_EXIT_OK;
}

export async function eraseConfiguration(
  shell: CrmShell,
  withNodes: boolean,
  isForced: boolean,
): Promise<ShellExitCode> {
  if (!isForced && !(await askConfirmation(shell, 'Erase the whole configuration?'))) {
    return reportShellError(
      shell,
      'erase would delete every resource in the cluster; use --force to proceed',
      SHELL_EXIT_UNSAFE,
    );
  }
  return changeDraft(shell, (cib) => ({
    ok: true,
    value: withCurrentRecords(shell, cib, eraseDraft(cib, withNodes)),
  }));
}

/** Shows the schema. The schema never needs to be changed, because Holdfast can read all Pacemaker schema versions. */
export function showSchema(
  shell: CrmShell,
  draft: ConfigureDraft,
  wanted: string | undefined,
): ShellExitCode {
  const schema = draft.cib.attributes['validate-with'] ?? 'none';
  if (wanted !== undefined && wanted !== schema)
    return reportShellError(
      shell,
      `the schema is still ${schema}: all older formats are supported without conversion`,
    );
  shell.io.out(`${schema}\n`);
  return SHELL_EXIT_OK;
}
