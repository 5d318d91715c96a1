/** Short constructors for fence devices and levels, for use in test tables. */
import { milliseconds, nodeName } from '@holdfast/base';
import type { FenceDevice, FenceLevel, FencingConfig } from '@holdfast/fencing';

export function device(id: string, parameters: Record<string, string> = {}): FenceDevice {
  return { id, agent: 'fence-pdu', parameters: { ip: '10.0.0.9', ...parameters } };
}

export function deviceOf(
  agent: string,
  id: string,
  parameters: Record<string, string> = {},
): FenceDevice {
  return { ...device(id, parameters), agent };
}

/** Returns the device `bmc-NODE`, which fences only that node and has no discharge time. */
export function bmc(node: string, parameters: Record<string, string> = {}): FenceDevice {
  return deviceOf('fence_ipmilan', `bmc-${node}`, { pcmk_host_list: node, ...parameters });
}

export function level(target: string, index: number, ...devices: string[]): FenceLevel {
  return { target: nodeName(target), index, devices };
}

export function config(
  devices: readonly FenceDevice[],
  levels: readonly FenceLevel[] = [],
): FencingConfig {
  return { devices, levels, timeoutMs: milliseconds(60_000) };
}
