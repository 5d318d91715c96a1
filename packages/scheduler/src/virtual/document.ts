/** Writes the state before or after a simulation back into the document from which it was read. */
import {
  changeChild,
  type Cib,
  type CibDocument,
  ensureCibNodeEntry,
  statusToXml,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';

/** Returns the original document with the simulated changes applied: added nodes, quorum and the status. */
export function whatIfDocument(
  read: Pick<CibDocument, 'cib' | 'root'>,
  { configuration, status, quorate }: Cib,
): XmlElement {
  let whole = withAttributes(read.root, { 'have-quorum': quorate ? '1' : '0' });
  const known = new Set(read.cib.configuration.nodes);
  for (const node of configuration.nodes)
    if (!known.has(node)) whole = ensureCibNodeEntry(whole, node);
  return changeChild(whole, 'status', () => statusToXml(status));
}
