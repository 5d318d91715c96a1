/** A mock cluster with a single CIB, which handles tool requests and stores their changes. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  applyCibChange,
  changeChild,
  cibChangeBetween,
  cibConfigurationElement,
  describeCibChangeConflict,
  firstChild,
  formatCibVersion,
  formatXml,
  newXmlElement,
  parseXml,
  readCibElement,
  readCibVersion,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import type { ToolRequests } from '#src/index.js';
import type { Answers } from './call.js';

export type OneCluster = {
  readonly answers: Answers;
  readonly files: Map<string, string>;
  cib: XmlElement;
};

export function xmlOf(text: string): XmlElement {
  const parsed = parseXml(text);
  if (!parsed.ok) throw new Error(`${parsed.fault.line}: ${parsed.fault.what}`);
  return parsed.value;
}

/** Returns the result that the daemon would produce for a `cib.change` request. */
export function changedConfiguration(
  cib: XmlElement,
  { before, after }: Pick<ToolRequests['cib.change']['params'], 'before' | 'after'>,
): Result<XmlElement, RpcFault> {
  const change = cibChangeBetween(xmlOf(before), xmlOf(after));
  const changed = applyCibChange(cibConfigurationElement(cib), change);
  return changed.ok
    ? changed
    : fail({ code: 'stale', message: describeCibChangeConflict(changed.fault) });
}

export function oneCluster(cib: XmlElement): OneCluster {
  const accept = (configuration: XmlElement): ToolRequests['cib.change']['result'] => {
    const changed = changeChild(cluster.cib, 'configuration', () => configuration);
    const version = readCibVersion(cluster.cib);
    const epoch = String(version.epoch + 1);
    cluster.cib = withAttributes(changed, { epoch, num_updates: '0' });
    const said = formatCibVersion(version);
    return ok({ version: said, storedOn: ['node1'], durable: true, warnings: [] });
  };
  const cluster: OneCluster = {
    cib,
    files: new Map<string, string>(),
    answers: {
      'cib.read': () => {
        const { cib: read, root } = readCibElement(cluster.cib);
        return ok({ cib: read, root, configuration: firstChild(root, 'configuration') });
      },
      'cib.replace': ({ base, xml }) => {
        const version = readCibVersion(cluster.cib);
        if (base !== formatCibVersion(version)) {
          return fail({ code: 'stale', message: `the configuration is not ${base} any more` });
        }
        const sent = xmlOf(xml);
        const configuration = firstChild(sent, 'configuration') ?? newXmlElement('configuration');
        return accept(configuration);
      },
      'cib.change': (change) => {
        const changed = changedConfiguration(cluster.cib, change);
        return changed.ok ? accept(changed.value) : changed;
      },
      'file.read': ({ path }) => {
        const text = cluster.files.get(path);
        return text === undefined
          ? fail('No such file or directory')
          : ok(new TextEncoder().encode(text));
      },
      'file.remove': ({ path }) => {
        cluster.files.delete(path);
        return ok(undefined);
      },
      'file.write': ({ path, content }) => {
        cluster.files.set(path, typeof content === 'string' ? content : formatBytes(content));
        return ok(undefined);
      },
    },
  };
  return cluster;
}

const formatBytes = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

export function saveCib(cluster: OneCluster, path: string): void {
  cluster.files.set(path, formatXml(cluster.cib));
}
