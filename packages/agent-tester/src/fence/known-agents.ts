/** Explains why some fence agents have no simulated device. */
import { fenceAgentFacts } from '@holdfast/base';

const WITHOUT_POWER_DEVICE: ReadonlyMap<string, string> = new Map([
  ['manual', "relies on an operator's confirmation"],
  ['login', 'asks the node to power itself off'],
  ['sbd', 'writes a message to a shared disk'],
  ['watchdog', "relies on the node's watchdog"],
  ['condition', 'only decides whether the next device may fence'],
]);

/** Returns the reason why an agent cannot be tested against outlets, or undefined if it can. */
export function whyNoPowerDevice(executable: string): string | undefined {
  const { kind, variant } = fenceAgentFacts(executable);
  const method = WITHOUT_POWER_DEVICE.get(variant ?? kind);
  if (method === undefined) return undefined;
  return `this agent controls no power device but ${method}; test it in a cluster`;
}
