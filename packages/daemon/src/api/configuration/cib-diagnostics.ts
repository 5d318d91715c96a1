/**
 * Finds the problems in a configuration. Results are cached, because verifying a change, committing it and making the
 * next change all check the same configuration.
 */
import {
  type CibFault,
  cibConfigurationElement,
  readConfiguration,
  sameXml,
  type XmlElement,
} from '@holdfast/cib';
import { confArbitratorDevice, type CorosyncConf } from '@holdfast/corosync-conf';
import {
  cibFaultsWithArbitrator,
  verifyCibWithFencing,
  ringAddressFaults,
} from '@holdfast/fencing';

type Verified = { readonly configuration: XmlElement; readonly faults: readonly CibFault[] };

/** Cache size: the committed configuration and a candidate to replace it. The newest entry is last. */
const LAST_MAX = 2;
let last: readonly Verified[] = [];

export function cibFaults(
  root: XmlElement,
  { quorum, nodes }: Pick<CorosyncConf, 'quorum' | 'nodes'>,
): readonly CibFault[] {
  const configuration = cibConfigurationElement(root);
  // Compare by content, because a commit rebuilds the element from the same parts.
  const known = last.find((each) => sameXml(each.configuration, configuration));
  const faults = known?.faults ?? verifyCibWithFencing(root);
  const others = last.filter((each) => each !== known);
  last = [...others, { configuration, faults }].slice(-LAST_MAX);
  return [
    ...cibFaultsWithArbitrator(faults, confArbitratorDevice(quorum) !== undefined),
    ...ringAddressFaults(readConfiguration(root).configuration, nodes),
  ];
}
