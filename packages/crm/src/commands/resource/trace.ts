/** `crm resource trace`: sets the parameters that make an agent write each of its steps to a file. */
import { fail, ok } from '@holdfast/base';
import {
  dropNvPair,
  childElements,
  newXmlElement,
  operationOptionValue,
  parseBoolean,
  parseDurationLeniently,
  setNvPair,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { nvpairValue, parentResource, replaceXmlElement } from '@holdfast/crm-language';
import { changeCib } from '../../core/cib/change.ts';
import {
  type CrmShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  printShellInfo,
  reportShellError,
} from '../../core/shell.ts';
import { requireResource } from '../../core/cib/resource-edits.ts';

const DIRECTORY = '/var/lib/heartbeat/trace_ra';

/** Operation parameters that `ocf-shellfuncs` reads. */
const IS_ON = 'trace_ra';
const WHERE = 'trace_dir';

/**
 * An operation to trace. An undefined `interval` matches all configured intervals, or the non-recurring operation if
 * none is configured.
 */
type TracedOperation = { readonly name: string; readonly interval: string | undefined };

export function traceResource(shell: CrmShell, words: readonly string[]): Promise<ShellExitCode> {
  // A path after the resource and the operation is the trace directory.
  const at = words.findIndex((word) => word.startsWith('/'));
  const directory = at < 0 ? DIRECTORY : (words[at] ?? DIRECTORY);
  return changeTrace(shell, at < 0 ? words : words.slice(0, at), directory);
}

export function untraceResource(shell: CrmShell, words: readonly string[]): Promise<ShellExitCode> {
  return changeTrace(shell, words, undefined);
}

/** Enables tracing to `directory`, or disables it if `directory` is undefined. */
async function changeTrace(
  shell: CrmShell,
  [id = '', named, interval]: readonly string[],
  directory: string | undefined,
): Promise<ShellExitCode> {
  if (parseDurationLeniently(interval ?? '0') === undefined)
    return reportShellError(shell, `expected an interval such as 10s, found "${interval ?? ''}"`);
  let said: readonly string[] = [];
  const code = await changeCib(shell, (cib) => {
    const found = requireResource(cib, id);
    if (!found.ok) return found;
    const resource = found.value;
    if (resource.name !== 'primitive')
      return fail(`${id} is a ${resource.name}; specify a primitive that it contains`);
    const { class: standard = 'ocf' } = resource.attributes;
    if (directory !== undefined && standard !== 'ocf')
      return fail(
        `${id} is of class ${standard}, and only OCF agents can be traced; see crm resource log ${id}`,
      );
    const operations =
      named === undefined
        ? everyOperation(cib, resource, directory !== undefined)
        : [namedOperation(named, interval)];
    const names = [...new Set(operations.map(({ name }) => name))];
    said =
      directory === undefined
        ? names.map((name) => `Stop tracing ${id} for operation ${name}`)
        : traceNews(resource, names, directory);
    return ok(operations.reduce((now, each) => setTrace(now, id, each, directory), cib));
  });
  if (code === SHELL_EXIT_OK) for (const text of said) printShellInfo(shell, text);
  return code;
}

/** A probe is a non-recurring monitor operation. */
function namedOperation(name: string, interval: string | undefined): TracedOperation {
  return name === 'probe' ? { name: 'monitor', interval: '0' } : { name, interval };
}

/** Returns the configured operations and, if `isOn` is set, the implicit ones such as start and stop. */
function everyOperation(
  cib: XmlElement,
  resource: XmlElement,
  isOn: boolean,
): readonly TracedOperation[] {
  const configured = operationsOf(resource).map(({ attributes }) => ({
    name: attributes['name'] ?? '',
    interval: attributes['interval'],
  }));
  if (!isOn) return configured;
  const parent = parentResource(cib, resource.attributes['id'] ?? '');
  const isPromotable =
    parent?.name === 'master' ||
    (parent !== undefined &&
      parseBoolean(nvpairValue(parent, 'meta_attributes', 'promotable')) === true);
  const usual = ['start', 'stop', ...(isPromotable ? ['promote', 'demote'] : [])];
  const missing = usual.filter((name) => !configured.some((each) => each.name === name));
  return [...configured, ...missing.map((name) => ({ name, interval: undefined }))];
}

function traceNews(
  resource: XmlElement,
  names: readonly string[],
  directory: string,
): readonly string[] {
  const { id = '', type = '' } = resource.attributes;
  const once = names.filter((name) => name !== 'monitor');
  const where = names.map((name) => `Trace for ${id}:${name} is written to ${directory}/${type}`);
  if (once.length === 0) return where;
  const what = once.length === 1 ? `the ${once[0] ?? ''} operation` : 'non-monitor operations';
  return [...where, `Trace set, restart ${id} to trace ${what}`];
}

function setTrace(
  cib: XmlElement,
  id: string,
  traced: TracedOperation,
  directory: string | undefined,
): XmlElement {
  const found = requireResource(cib, id);
  if (!found.ok) return cib;
  const resource = found.value;
  const matching = operationsOf(resource).filter((op) => isTraced(op, traced));
  if (directory === undefined) {
    return matching.reduce((now, op) => replaceXmlElement(now, op, withoutTrace(op)), cib);
  }
  if (matching.length > 0) {
    return matching.reduce((now, op) => replaceXmlElement(now, op, withTrace(op, directory)), cib);
  }
  const { name, interval = '0' } = traced;
  const made = withTrace(
    newXmlElement('op', { id: `${id}-${name}-${interval}`, name, interval }),
    directory,
  );
  const operations = childElements(resource, 'operations')[0];
  if (operations !== undefined) {
    const more = withChildren(operations, [...operations.children, made]);
    return replaceXmlElement(cib, operations, more);
  }
  const whole = [...resource.children, newXmlElement('operations', {}, [made])];
  return replaceXmlElement(cib, resource, withChildren(resource, whole));
}

function operationsOf(resource: XmlElement): readonly XmlElement[] {
  return childElements(resource, 'operations').flatMap((each) => childElements(each, 'op'));
}

function isTraced({ attributes }: XmlElement, { name, interval }: TracedOperation): boolean {
  const isSame =
    interval === undefined ||
    operationOptionValue('interval', attributes['interval']) ===
      operationOptionValue('interval', interval);
  return attributes['name'] === name && isSame;
}

function withTrace(op: XmlElement, directory: string): XmlElement {
  const set = `${op.attributes['id'] ?? ''}-instance_attributes`;
  const on = setNvPair(op, 'instance_attributes', set, { name: IS_ON, value: '1' });
  return setNvPair(on, 'instance_attributes', set, { name: WHERE, value: directory });
}

/** Returns the operation without its trace parameters, or undefined if it existed only for tracing. */
function withoutTrace(op: XmlElement): XmlElement | undefined {
  const bare = dropNvPair(
    dropNvPair(op, 'instance_attributes', IS_ON),
    'instance_attributes',
    WHERE,
  );
  const isOnlyTrace =
    bare !== op &&
    bare.children.length === 0 &&
    Object.keys(bare.attributes).every((name) => ['id', 'name', 'interval'].includes(name)) &&
    operationOptionValue('interval', op.attributes['interval']) ===
      operationOptionValue('interval', '0');
  return isOnlyTrace ? undefined : bare;
}
