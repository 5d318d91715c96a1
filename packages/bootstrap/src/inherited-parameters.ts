/** Selects the parameters that a joining node's PDU device takes from an existing one. */

type Values = Readonly<Record<string, string>>;

/** Copying one of these could make the device fence the other node, or give both nodes the same delay. */
const OF_ONE_NODE = /^(pcmk_host_.*|pcmk_delay_.*|delay|plug|port|nodename)$/;

/** The answers to setup's questions decide these. */
const ANSWERED = ['ip', 'ipaddr', 'community'];

/** A PDU at another address may be another model. */
const OF_ONE_PDU = /^(ipport|udpport|family|(oid|state|control)[-_].*)$/;

export function inheritedPduParameters(values: Values, isSameAddress: boolean): Values {
  const isInherited = (name: string): boolean =>
    !OF_ONE_NODE.test(name) &&
    !ANSWERED.includes(name) &&
    (isSameAddress || !OF_ONE_PDU.test(name));
  return Object.fromEntries(Object.entries(values).filter(([name]) => isInherited(name)));
}
