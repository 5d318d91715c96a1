/** Completes a joining node's PDU device with the parameters that were added to the cluster's devices by hand. */
import { SECRET_IN_FILE, shellLine } from '@holdfast/base';
import { type FenceDeviceSetup, inheritedPduParameters } from '@holdfast/bootstrap';
import { readConfiguration, type XmlElement } from '@holdfast/cib';
import { deviceHost, readFencingConfig } from '@holdfast/fencing';
import type { CrmShell } from '../../../../core/shell.ts';

/** Prefers a device with the same address, and among those the node's own from an earlier setup. */
export function withInheritedParameters(
  shell: CrmShell,
  cib: XmlElement,
  device: FenceDeviceSetup,
): FenceDeviceSetup {
  const { id, agent, parameters } = device;
  // Other agents have further parameters that select a machine, such as a UUID.
  if (agent !== 'fence-pdu') return device;
  const siblings = readFencingConfig(readConfiguration(cib).configuration).devices.filter(
    (each) => each.agent.replace(/^fence_holdfast_/, 'fence-') === agent,
  );
  const address = deviceHost(device)?.toLowerCase();
  const sameAddress = siblings.filter((each) => deviceHost(each)?.toLowerCase() === address);
  const source = sameAddress.find((each) => each.id === id) ?? sameAddress[0] ?? siblings[0];
  if (source === undefined) return device;
  const inherited = inheritedPduParameters(source.parameters, sameAddress.length > 0);
  const names = source.id === id ? [] : Object.keys(inherited);
  if (names.length > 0) shell.io.out(`${id} inherits from ${source.id}: ${names.join(', ')}\n`);
  for (const name of names.filter((each) => inherited[each] === SECRET_IN_FILE)) {
    const command = shellLine('crm', 'resource', 'secret', id, 'set', name);
    shell.io.err(
      `WARNING: ${id} does not work until it has its own copy of the secret ${name}; run: ${command}\n`,
    );
  }
  return { ...device, parameters: { ...inherited, ...parameters } };
}
