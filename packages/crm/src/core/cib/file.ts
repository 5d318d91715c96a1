/** Serves requests from a CIB file instead of the daemon, for `crm -c NAME`, `cib use`, `CIB_shadow` and `CIB_file`. */
import { errorMessage, fail, nodeName, ok, type Result } from '@holdfast/base';
import {
  changeChild,
  firstChild,
  formatCibVersion,
  formatXml,
  parseXml,
  readCibVersion,
  setNodeAttribute,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import { findNodeElement } from '@holdfast/crm-language';
import type { Methods, Receipt, RpcFault } from '@holdfast/ipc';
import type { CrmShell, ShellCibFile } from '../shell.ts';

export function openCibFile(shell: CrmShell, path: string): ShellCibFile {
  const call: ShellCibFile['call'] = async (asked, params, isReading) => {
    const method: string = asked;
    switch (method) {
      case 'cib.query':
        return queryCibFile(shell, path, params as Methods['cib.query']['params']);
      case 'cib.replace':
        return replaceInCibFile(shell, path, params as Methods['cib.replace']['params']);
      case 'node.attribute':
        return setAttributeInCibFile(shell, path, params as Methods['node.attribute']['params']);
      default:
        return isReading ? undefined : refuse(method, path);
    }
  };
  return { path, call };
}

function refuse(method: string, path: string): Result<never, RpcFault> {
  // With this code, the shell sends the whole configuration.
  if (method.startsWith('cib.'))
    return fail({
      code: 'unknown-method',
      message: `${path} is a file and does not support ${method}`,
    });
  return fail(nothingRunsInCibFile(path));
}

/** Returns the error for a command that needs the live cluster while a CIB file is in use. */
export function nothingRunsInCibFile(path: string): RpcFault {
  return {
    code: 'unsupported',
    message: `this command needs the live cluster, but ${path} is a copy of the configuration; switch back with "cib use live"`,
  };
}

export async function readCibFile(
  shell: CrmShell,
  path: string,
): Promise<Result<XmlElement, RpcFault>> {
  let text: string;
  try {
    text = await shell.io.readFile(path);
  } catch (cause) {
    return fail({ code: 'failed', message: `${path} cannot be read: ${wordsOf(cause)}` });
  }
  const parsed = parseXml(text);
  if (parsed.ok && parsed.value.name === 'cib') return parsed;
  const what = parsed.ok ? `its root element is <${parsed.value.name}>` : parsed.fault.what;
  return fail({ code: 'invalid', message: `${path} is not a valid CIB: ${what}` });
}

function wordsOf(cause: unknown): string {
  return errorMessage(cause);
}

async function queryCibFile(
  shell: CrmShell,
  path: string,
  { section }: Methods['cib.query']['params'],
): Promise<Result<Methods['cib.query']['result'], RpcFault>> {
  const read = await readCibFile(shell, path);
  if (!read.ok) return read;
  const root = read.value;
  const part =
    section === undefined
      ? root
      : (firstChild(root, section) ?? firstChild(firstChild(root, 'configuration'), section));
  return ok({ xml: formatXml(part ?? root), version: versionOf(root) });
}

async function replaceInCibFile(
  shell: CrmShell,
  path: string,
  { base, xml }: Methods['cib.replace']['params'],
): Promise<Result<Receipt, RpcFault>> {
  const read = await readCibFile(shell, path);
  if (!read.ok) return read;
  const version = versionOf(read.value);
  if (base !== version)
    return fail({
      code: 'stale',
      message: `${path} has changed from version ${base} to ${version}`,
    });
  const sent = parseXml(xml);
  if (!sent.ok) return fail({ code: 'invalid', message: sent.fault.what });
  return writeCibFile(
    shell,
    path,
    changeChild(read.value, 'configuration', () => sent.value),
  );
}

async function setAttributeInCibFile(
  shell: CrmShell,
  path: string,
  { node, name, value, lifetime }: Methods['node.attribute']['params'],
): Promise<Result<Receipt, RpcFault>> {
  if (lifetime === 'reboot') {
    const message = `${name} would be a transient attribute of ${node}, but ${path} can store only permanent ones`;
    return fail({ code: 'unsupported', message });
  }
  const read = await readCibFile(shell, path);
  if (!read.ok) return read;
  const entry = findNodeElement(read.value, node);
  if (entry === undefined)
    return fail({ code: 'unknown-node', message: `there is no node ${node} in ${path}` });
  const id = entry.attributes['id'] ?? '';
  return writeCibFile(
    shell,
    path,
    setNodeAttribute(read.value, { node: nodeName(node), id, name, value }),
  );
}

/** Writes the CIB with an incremented epoch. */
async function writeCibFile(
  shell: CrmShell,
  path: string,
  cib: XmlElement,
): Promise<Result<Receipt, RpcFault>> {
  const epoch = String(readCibVersion(cib).epoch + 1);
  const next = withAttributes(cib, { epoch, num_updates: '0' });
  try {
    await shell.io.replaceFile(path, formatXml(next));
  } catch (cause) {
    return fail({ code: 'failed', message: `${path} cannot be written: ${wordsOf(cause)}` });
  }
  return ok({ version: versionOf(next), storedOn: [path], durable: true, warnings: [] });
}

function versionOf(root: XmlElement): string {
  return formatCibVersion(readCibVersion(root));
}
