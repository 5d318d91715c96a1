/** Selects the parameters that a joining node's PDU device takes from an existing one. */

type Values = Readonly<Record<string, string>>;

/** Copying one of these could make the device fence the other node, or give both nodes the same delay. */
const OF_ONE_NODE = /^(pcmk_host_.*|pcmk_delay_.*|delay|plug|port|nodename)$/;

/** The answers to setup's questions decide these. */
const ANSWERED = ['ip', 'ipaddr', 'community'];

export function inheritedPduParameters(values: Values, isSameAddress: boolean): Values {
  const isInherited = ([name, value]: readonly [string, string]): boolean => {
    // Another PDU may be another model, which the agent detects.
    if (name === 'family') return isSameAddress || value === 'generic';
    return !OF_ONE_NODE.test(name) && !ANSWERED.includes(name);
  };
  return Object.fromEntries(Object.entries(values).filter(isInherited));
}
