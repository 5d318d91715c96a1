/** Reads a CIB from XML or crm syntax without a daemon, and without running agents to check their parameters. */
import { fail, type NodeName, ok, type Result } from '@holdfast/base';
import {
  changeChild,
  emptyCib,
  ensureCibNodeEntry,
  parseXml,
  type XmlElement,
} from '@holdfast/cib';
import { configurationOf, putCrmObject } from '@holdfast/crm-language';
import { describeTextFaults, inDependencyOrder, readTextObjects } from '../configure/text.ts';

/** The commands of a script for `crm configure` that define no object. */
const SCRIPT_COMMAND = /^\s*(commit|show|verify|quit|exit|bye|end|up)\s*$/;
/** The words that precede a definition in a shell script, or in a script for `crm -f`. */
const CONFIGURE_PREFIX = /^\s*((sudo\s+)?(\S*\/)?crm\s+(--?\w[\w-]*\s+)*)?conf(ig(ure)?)?(\s+|$)/;

/** If a text in crm syntax defines no nodes, it receives those of corosync.conf, as a new cluster does. */
export function readCibText(
  text: string,
  nodes: readonly { readonly id: number; readonly name: NodeName }[],
): Result<XmlElement, readonly string[]> {
  if (/^\s*</.test(text)) return readXml(text);
  const objects = readTextObjects(text, (command) =>
    command.replace(CONFIGURE_PREFIX, '').replace(SCRIPT_COMMAND, ''),
  );
  if (!objects.ok && /^[ \t]*(sudo[ \t]+)?pcs[ \t]/m.test(text))
    return fail([
      'the file contains pcs commands; export the configuration with "pcs cluster cib FILE", and use that file',
    ]);
  if (!objects.ok) return fail(describeTextFaults(objects.fault));
  if (objects.value.length === 0)
    return fail(['the file defines nothing; write it with "crm configure save FILE"']);
  const hasNodes = objects.value.some(({ parsed }) => parsed.kind === 'node');
  let cib = emptyCib();
  for (const { id, name } of hasNodes ? [] : nodes)
    cib = ensureCibNodeEntry(cib, { id: String(id), name });
  for (const { line, parsed, comments } of inDependencyOrder(objects.value)) {
    const put = putCrmObject(cib, parsed, { comments, isUpdate: true });
    if (!put.ok) return fail([`line ${line}: ${put.fault}`]);
    cib = put.value;
  }
  return ok(cib);
}

function readXml(text: string): Result<XmlElement, readonly string[]> {
  const parsed = parseXml(text);
  if (!parsed.ok) return fail([`line ${parsed.fault.line}: ${parsed.fault.what}`]);
  const root = parsed.value;
  const configuration = configurationOf(root);
  if (configuration === undefined)
    return fail([`expected <cib> or <configuration>, found <${root.name}>`]);
  return ok(
    root.name === 'cib' ? root : changeChild(emptyCib(), 'configuration', () => configuration),
  );
}
