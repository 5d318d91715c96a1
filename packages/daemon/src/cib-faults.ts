/** What is wrong with a configuration. Who verifies a change, makes it, and makes the next one asks for the same. */
import {
  type CibFault,
  cibConfigurationElement,
  readConfiguration,
  sameXml,
  type XmlElement,
} from '@holdfast/cib';
import { confArbitratorDevice, type CorosyncConf } from '@holdfast/corosync-conf';
import { cibFaultsWithArbitrator, verifyCibWithFencing } from '@holdfast/fencing';
import { ringAddressFaults } from './ring-address-faults.ts';

type Verified = { readonly configuration: XmlElement; readonly faults: readonly CibFault[] };

/** The newest last: the one in force, and what may take its place. */
const LAST_MAX = 2;
let last: readonly Verified[] = [];

export function daemonCibFaults(
  root: XmlElement,
  { quorum, nodes }: Pick<CorosyncConf, 'quorum' | 'nodes'>,
): readonly CibFault[] {
  const configuration = cibConfigurationElement(root);
  // Where it came into force it was made anew, of the same parts.
  const known = last.find((each) => sameXml(each.configuration, configuration));
  const faults = known?.faults ?? verifyCibWithFencing(root);
  const others = last.filter((each) => each !== known);
  last = [...others, { configuration, faults }].slice(-LAST_MAX);
  return [
    ...cibFaultsWithArbitrator(faults, confArbitratorDevice(quorum) !== undefined),
    ...ringAddressFaults(readConfiguration(root).configuration, nodes),
  ];
}
