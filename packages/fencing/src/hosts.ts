/**
 * Determines which nodes a device can fence: those in its host list or map, those that it reports itself, or any
 * node. Node names are compared case-insensitively, and all settings are parsed as Pacemaker parses them.
 */
import { type NodeName, sameNodeName } from '@holdfast/base';
import type { FenceDevice } from './fencer-types.ts';
import { type HostEntry, splitHostEntries } from './host-entries.ts';
import { supportsFenceStatus } from './proof.ts';

/**
 * `yes` and `no` are determined by the configuration; `list` and `status` name the query that must first be sent to
 * the device.
 */
export type TargetKnowledge = 'yes' | 'no' | 'list' | 'status';

export const HOST_CHECKS = ['dynamic-list', 'static-list', 'status', 'none'] as const;
type HostCheck = (typeof HOST_CHECKS)[number];

/** Returns the value of `pcmk_host_check` or its default, or undefined if the value is invalid. */
function hostCheckOf(device: FenceDevice): HostCheck | undefined {
  const { parameters } = device;
  const written = parameters['pcmk_host_check'];
  if (written !== undefined) {
    const word = written.trim().toLowerCase();
    return HOST_CHECKS.find((each) => each === word);
  }
  const isStatic = `${parameters['pcmk_host_list'] ?? ''}${parameters['pcmk_host_map'] ?? ''}`;
  if (isStatic.trim() !== '') return 'static-list';
  return supportsFenceStatus(device) ? 'dynamic-list' : 'none';
}

export function deviceKnowsTarget(device: FenceDevice, target: NodeName): TargetKnowledge {
  switch (hostCheckOf(device)) {
    case 'none':
      return 'yes';
    case 'status':
      return 'status';
    case 'dynamic-list':
      return 'list';
    case 'static-list':
      return isListed(device, target) ? 'yes' : 'no';
    case undefined:
      return 'no';
  }
}

export function isListed({ parameters }: FenceDevice, target: NodeName): boolean {
  const names = [
    ...parseHostList(parameters['pcmk_host_list'] ?? ''),
    ...parseHostMap(parameters['pcmk_host_map'] ?? '').keys(),
  ];
  return names.some((name) => sameNodeName(name, target));
}

/** Returns true if a device without a usable list should be queried for the target's status instead. */
export function fenceDeviceFallsBackToStatus({ parameters }: FenceDevice): boolean {
  return parameters['pcmk_host_check'] === undefined;
}

/**
 * Returns true if the output of `list` names the target. For example, both `3,hatwo,on` and `hatwo` name the node
 * hatwo.
 */
export function isTargetListed(output: string, device: FenceDevice, target: NodeName): boolean {
  const wanted = [target, fencePlugOf(device, target)];
  return output
    .split(/[\s,;:=]+/)
    .some((word) => word !== '' && wanted.some((each) => sameNodeName(each, word)));
}

/** Returns the target's plug from the host map, or else its name. */
export function fencePlugOf({ parameters }: FenceDevice, target: NodeName): string {
  const map = [...parseHostMap(parameters['pcmk_host_map'] ?? '')];
  return map.findLast(([name]) => sameNodeName(name, target))?.[1] ?? target;
}

/**
 * Parses a map such as `haone:1;hatwo:2,3`. Pairs are separated by `;`, space or tab, and a backslash escapes the
 * next character. Entries that are not valid pairs are skipped.
 */
export function parseHostMap(text: string): ReadonlyMap<string, string> {
  return new Map(
    splitHostEntries(text)
      .filter((entry) => !hasCommaJoinedHosts(entry))
      .flatMap(({ name, value }): [string, string][] =>
        name === undefined || name === '' ? [] : [[name, value]],
      ),
  );
}

/**
 * Detects pairs that were mistakenly separated by commas, as in `haone:1,hatwo:2`; commas separate the plugs of one
 * node. A plug may itself contain a colon (`haone:2:5,2:6`), but in that case the first plug also contains one.
 */
export function hasCommaJoinedHosts({ name, value, isNested }: HostEntry): boolean {
  const [first = 0, ...others] = value.split(',').map((plug) => plug.split(/[:=]/).length);
  return name !== undefined && isNested && others.some((parts) => parts > first);
}

/** Parses names separated by spaces, commas or semicolons. In `haone:1`, only the name is used. */
export function parseHostList(text: string): readonly string[] {
  return text
    .split(/[\s,;]+/)
    .map((word) => word.replace(/[:=].*$/, ''))
    .filter((word) => word !== '');
}
