/** `crm_shadow`: manages shadow copies of the configuration for trying out changes. `crm cib` uses the same copies. */
import { fail, ok, type Result } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import {
  changeChild,
  cibConfigurationElement,
  cibFileOfEnvironment,
  emptyCib,
  formatXml,
  parseXml,
  shadowCibOriginPath,
  withAttributes,
  writeCibDiff,
  keepCibDataRecords,
  type XmlElement,
} from '@holdfast/cib';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { changeToolCib, storeCib } from '../cib/change-cib.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const QUERIES = {
  which: { spelled: '-w --which', help: 'show the name of the active shadow copy' },
  display: { spelled: '-p --display', help: 'show the shadow copy' },
  edit: { spelled: '-E --edit' },
  diff: { spelled: '-d --diff', help: 'show its differences from the live configuration' },
  file: { spelled: '-F --file', help: 'show the path of its file' },
} as const;

const CHANGES = {
  create: {
    spelled: '-c --create',
    value: 'NAME',
    help: 'create a shadow copy of the configuration',
  },
  createEmpty: { spelled: '-e --create-empty', value: 'NAME', help: 'create an empty shadow copy' },
  commit: {
    spelled: '-C --commit',
    value: 'NAME',
    help: "apply a shadow copy's changes to the cluster",
  },
  delete: { spelled: '-D --delete', value: 'NAME', help: 'delete a copy' },
  reset: {
    spelled: '-r --reset',
    value: 'NAME',
    help: 'reset a shadow copy to the live configuration',
  },
  switch: { spelled: '-s --switch', value: 'NAME', help: 'show how to switch to a shadow copy' },
} as const;

const OPTIONS = {
  ...QUERIES,
  ...CHANGES,
  force: {
    spelled: '-f --force',
    help: 'required for --commit, --delete, and to overwrite a copy',
  },
  schema: { spelled: '-v --validate-with', value: 'SCHEMA', help: 'schema for --create-empty' },
  batch: { spelled: '-b --batch', help: 'a new shell is never opened' },
  all: { spelled: '-a --all', help: 'accepted; the cluster rebuilds the status section itself' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;
type Query = keyof typeof QUERIES;
type Change = keyof typeof CHANGES;

const queryNames = Object.keys(QUERIES) as Query[];
const changeNames = Object.keys(CHANGES) as Change[];

/** A shadow copy. `live` is the same call without `CIB_shadow`. */
type Shadow = { readonly name: string; readonly path: string; readonly live: ToolCall };

export const crmShadow = defineTool({
  summary: 'try changes on a copy of the configuration',
  options: OPTIONS,
  isLong: () => true,
  *run(call, options) {
    const command = options.last(...queryNames, ...changeNames);
    const query = queryNames.find((name) => name === command);
    const change = changeNames.find((name) => name === command);
    if (change === undefined && query === undefined)
      return toolFailure(
        call,
        CRM_EXIT.usage,
        'specify a command, such as crm_shadow --create NAME',
      );
    const name = change === undefined ? call.environment['CIB_shadow'] : options.text(change);
    if (name === undefined || name === '')
      return toolFailure(call, CRM_EXIT.noSuch, 'no active shadow copy: CIB_shadow is not set');
    const shadow = shadowOf(call, name);
    if (shadow === undefined)
      return toolFailure(call, CRM_EXIT.usage, `"${name}" is not a valid shadow copy name`);
    if (change !== undefined) return yield* changeShadow(call, options, { shadow, change });
    return yield* showShadow(call, shadow, query ?? 'which');
  },
});

function shadowOf(call: ToolCall, name: string): Shadow | undefined {
  const path = cibFileOfEnvironment({ ...call.environment, CIB_shadow: name });
  const environment = { ...call.environment, CIB_shadow: undefined };
  if (path === undefined || !/^\w[\w.-]*$/.test(name)) return undefined;
  return { name, path, live: { ...call, environment } };
}

function* showShadow(call: ToolCall, shadow: Shadow, query: Query): ToolSteps<ToolResult> {
  const { name, path, live } = shadow;
  if (query === 'which') return toolSuccess(`${name}\n`);
  if (query === 'file') return toolSuccess(`${path}\n`);
  if (query === 'edit') {
    const instead = `--edit is not supported: "crm -c ${name} configure edit" opens the editor`;
    return toolFailure(call, CRM_EXIT.unsupported, instead);
  }
  const copy = yield* readCopy(call, path);
  if (!copy.ok) return copy.fault;
  if (query === 'display') return toolSuccess(formatXml(copy.value));
  const read = yield* readToolCib(live);
  if (!read.ok) return read.fault;
  const after = withConfigurationOf(read.value.root, copy.value);
  const diff = writeCibDiff(read.value.root, after, { withVersion: false });
  if (diff === undefined) return toolSuccess('');
  return { code: CRM_EXIT.error, stdout: formatXml(diff), stderr: '' };
}

type ShadowChange = { readonly shadow: Shadow; readonly change: Change };

function* changeShadow(
  call: ToolCall,
  options: Options,
  { shadow, change }: ShadowChange,
): ToolSteps<ToolResult> {
  const { name, path } = shadow;
  const isForced = options.has('force');
  if ((change === 'commit' || change === 'delete') && !isForced)
    return toolFailure(
      call,
      CRM_EXIT.usage,
      `--${change} cannot be undone: repeat the command with --force`,
    );
  const isNew = change === 'create' || change === 'createEmpty';
  const copy = yield* readCopy(call, path);
  if (!isNew && !copy.ok) return copy.fault;
  if (isNew && copy.ok && !isForced)
    return toolFailure(
      call,
      CRM_EXIT.exists,
      `shadow copy ${name} already exists; use --force to overwrite it`,
    );
  switch (change) {
    case 'create':
      return yield* copyCluster(call, shadow, `Created shadow copy ${name}. ${howToUse(name)}`);
    case 'createEmpty':
      return yield* createEmpty(call, shadow, options.text('schema'));
    case 'reset':
      return yield* copyCluster(call, shadow, '');
    case 'switch':
      return toolSuccess(howToUse(name));
    case 'delete':
      return yield* deleteCopy(call, shadow);
    case 'commit':
      return copy.ok ? yield* commitCopy(call, shadow, copy.value) : copy.fault;
  }
}

function howToUse(name: string): string {
  return `To use it, type\n  CIB_shadow=${name} ; export CIB_shadow\n`;
}

function* readCopy(call: ToolCall, path: string): ToolSteps<Result<XmlElement, ToolResult>> {
  const file = yield* ask('file.read', { path });
  if (!file.ok)
    return fail(toolFailure(call, CRM_EXIT.noSuch, `could not read ${path}: ${file.fault}`));
  const text = decodeTextFile(file.value);
  const parsed = text.ok ? parseXml(text.value) : undefined;
  if (parsed?.ok === true && parsed.value.name === 'cib') return ok(parsed.value);
  return fail(toolFailure(call, CRM_EXIT.configuration, `${path} is not a valid CIB`));
}

/**
 * Writes a shadow copy. `origin` is the baseline against which the copy's changes are determined at commit time. If
 * `origin` is undefined, the whole copy counts as changed.
 */
function* writeCopy(
  call: ToolCall,
  path: string,
  copy: XmlElement,
  origin: XmlElement | undefined,
): ToolSteps<ToolResult | undefined> {
  const originPath = shadowCibOriginPath(path);
  // Remove the old baseline first. Comparing it with the new copy would show changes that were never made.
  let written = yield* ask('file.remove', { path: originPath });
  const write = (to: string, root: XmlElement): ReturnType<typeof ask<'file.write'>> =>
    ask('file.write', { path: to, content: formatXml(root), isSecret: true });
  if (written.ok) written = yield* write(path, copy);
  if (written.ok && origin !== undefined) written = yield* write(originPath, origin);
  if (written.ok) return undefined;
  return toolFailure(call, CRM_EXIT.ioError, `could not write ${path}: ${written.fault}`);
}

function* copyCluster(call: ToolCall, { path, live }: Shadow, said: string): ToolSteps<ToolResult> {
  const read = yield* readToolCib(live);
  if (!read.ok) return read.fault;
  const { root } = read.value;
  return (yield* writeCopy(call, path, root, root)) ?? toolSuccess(said);
}

function* createEmpty(
  call: ToolCall,
  { name, path, live }: Shadow,
  schema: string | undefined,
): ToolSteps<ToolResult> {
  const read = yield* readToolCib(live);
  const empty = withAttributes(emptyCib(), schema === undefined ? {} : { 'validate-with': schema });
  const fault = yield* writeCopy(call, path, empty, read.ok ? read.value.root : undefined);
  return fault ?? toolSuccess(`Created empty shadow copy ${name}. ${howToUse(name)}`);
}

function* deleteCopy(call: ToolCall, { name, path }: Shadow): ToolSteps<ToolResult> {
  for (const each of [path, shadowCibOriginPath(path)]) {
    const removed = yield* ask('file.remove', { path: each });
    if (!removed.ok)
      return toolFailure(call, CRM_EXIT.ioError, `could not delete ${each}: ${removed.fault}`);
  }
  const isInUse = call.environment['CIB_shadow'] === name;
  return toolSuccess(isInUse ? 'To return to the live cluster, type\n  unset CIB_shadow\n' : '');
}

/** Commits only the changes made in the shadow copy, so that concurrent changes in the cluster are preserved. */
function* commitCopy(call: ToolCall, shadow: Shadow, copy: XmlElement): ToolSteps<ToolResult> {
  const { live, path } = shadow;
  const origin = yield* readCopy(call, shadowCibOriginPath(path));
  if (origin.ok) {
    const { cib: after } = keepCibDataRecords(origin.value, copy);
    const fault = yield* storeCib(live, { before: origin.value, after });
    if (fault !== undefined) return fault;
  } else {
    const changed = yield* changeToolCib(live, (root) =>
      ok([keepCibDataRecords(root, withConfigurationOf(root, copy)).cib, undefined]),
    );
    if (!changed.ok) return changed.fault;
  }
  return yield* copyCluster(call, shadow, '');
}

function withConfigurationOf(cib: XmlElement, other: XmlElement): XmlElement {
  return changeChild(cib, 'configuration', () => cibConfigurationElement(other));
}
