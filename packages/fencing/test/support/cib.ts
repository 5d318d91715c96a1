/** Small configurations for tests. */
import { parseXml, type XmlElement } from '@holdfast/cib';

/** Returns a CIB with the given content in its `<configuration>` element. */
export function cibWith(configuration: string): XmlElement {
  const read = parseXml(
    `<cib have-quorum="true"><configuration>${configuration}</configuration><status/></cib>`,
  );
  if (!read.ok) throw new Error(`a test's CIB cannot be parsed: ${JSON.stringify(read.fault)}`);
  return read.value;
}
