/**
 * Pins the identity of a fence device, such as its SSH host key, at the first contact. Without that, any host that takes
 * over the device's address would receive its password, and could confirm fencing.
 */
import { resourceFileName, shellLine } from '@holdfast/base';
import { identityFile } from '../identity.ts';
import type { FenceContext } from './agent.ts';

export type DeviceIdentityOptions = {
  /** The host and port of the device. */
  readonly address: string;
  /** The name of the identity in messages, such as `host key`. */
  readonly noun: string;
  /** The parameter that overrides the pinned identity, and its value. */
  readonly parameter: string;
  readonly configured: string | undefined;
};

/**
 * Returns an error if `seen` is not the configured identity, or else the pinned one. Never rejects, because a node whose
 * disk has failed must still be able to fence.
 */
export async function checkDeviceIdentity(
  { files, log, deviceDirectory, resource = 'DEVICE' }: FenceContext<object>,
  seen: string,
  { address, noun, parameter, configured }: DeviceIdentityOptions,
): Promise<string | undefined> {
  const name = `${parameter}-${address.toLowerCase().replaceAll(/[^\w.-]/g, '_')}`;
  const file =
    deviceDirectory === undefined
      ? undefined
      : identityFile<{ id: string }>(
          { files, log },
          `${deviceDirectory}/${resourceFileName(name, '.json.new')}.json`,
        );
  const { id: stored } = (await file?.recall()) ?? {};
  const expected = configured ?? (typeof stored === 'string' ? stored : seen);
  if (seen !== expected) {
    const command = shellLine('crm', 'resource', 'param', resource, 'set', parameter, seen);
    return `its ${noun} is ${seen}, not ${expected}, so another device may have taken its address; if you have replaced or reset the device, run ${command}`;
  }
  if (seen !== stored) await file?.remember({ id: seen });
  return undefined;
}
