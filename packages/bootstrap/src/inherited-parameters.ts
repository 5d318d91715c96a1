/** Selects the parameters that a joining node's fence device takes from an existing device. */
import { BUILT_IN_FENCE_AGENTS } from '@holdfast/base';

type Values = Readonly<Record<string, string>>;

/** Copying one of these could make the device fence the other node, or give both nodes the same delay. */
const OF_ONE_NODE = /^(pcmk_host_.*|pcmk_delay_.*|delay|plug|port|nodename|mac|(systems|redfish)_uri)$/;

/** The answers to setup's questions decide these. */
const ANSWERED = /^(ip|ipaddr|community|ssl_(fingerprint|ca_file|insecure))$/;
const LOGIN = /^(username|login|passw(or)?d(_script)?)$/;

/** Returns nothing for a third-party agent, because any of its parameters may select the machine. */
export function inheritedFenceParameters(agent: string, values: Values, isSameAddress: boolean): Values {
  if (!BUILT_IN_FENCE_AGENTS.includes(agent)) return {};
  const isInherited = (name: string, value: string): boolean => {
    // Another device may be another model, which the agent detects.
    if (name === 'family' || name === 'firmware') return isSameAddress || value === 'generic';
    if (LOGIN.test(name)) return agent === 'fence-pdu';
    return !OF_ONE_NODE.test(name) && !ANSWERED.test(name);
  };
  return Object.fromEntries(
    Object.entries(values).filter(([name, value]) => isInherited(name.replaceAll('-', '_'), value)),
  );
}
