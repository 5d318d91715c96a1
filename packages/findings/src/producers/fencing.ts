/** The findings about the configuration of fencing, and about the results of its last uses. */
import { type CibFault, clusterOption, type Configuration, describeCibFault } from '@holdfast/cib';
import {
  cibFaultsWithArbitrator,
  IMPLIED_WATCHDOG,
  isManualFenceDevice,
  isWatchdogFenceDevice,
  readFencingConfig,
  verifyFencing,
} from '@holdfast/fencing';
import type { FencePath, Finding } from '@holdfast/ipc';
import type { FindingsInput } from './input.ts';
import { FINDING_CODES, type FindingCode } from '../codes.ts';
import { newFinding } from '../finding.ts';
import { fenceDrillCommand } from '../texts.ts';

/** If a device has not been used for this long, its password may have changed unnoticed. */
const TEST_DAYS_MAX = 30;
const DAY_MS = 24 * 60 * 60_000;

/** Returns the diagnostics of `crm verify` about fencing. Some advice needs `ringAddresses`. */
export function fencingSettingFindings(
  configuration: Configuration,
  hasArbitrator: boolean,
  ringAddresses?: readonly string[],
): readonly Finding[] {
  const faults = verifyFencing(configuration, ringAddresses && { ringAddresses });
  return cibFaultsWithArbitrator(faults, hasArbitrator).map((fault) => {
    const isGeneral = fault.attribute === '' && fault.element === 'resources';
    return newFinding(codeOf(fault), isGeneral ? fault.what : describeCibFault(fault));
  });
}

function codeOf({ code = '', severity }: CibFault): FindingCode {
  if (Object.hasOwn(FINDING_CODES, code)) return code as FindingCode;
  return severity === 'error' ? 'fencing-invalid' : 'fencing-advice';
}

export function fencingPathFindings({
  fencing,
  found,
  now,
}: Pick<FindingsInput, 'fencing' | 'found' | 'now'>): readonly Finding[] {
  const { configuration } = found.cib;
  if (!clusterOption(configuration, 'stonith-enabled') || found.nodes.length < 2) return [];
  const devices = [...readFencingConfig(configuration).devices, IMPLIED_WATCHDOG];
  const deviceOf = ({ device }: FencePath) =>
    devices.find(({ id }) => id === device) ?? { agent: '' };
  const isTimed = clusterOption(configuration, 'stonith-watchdog-timeout') !== 0;
  return fencing.targets.flatMap(({ node, attempts }) => {
    const all = fencing.paths.filter(({ target }) => target === node);
    const testable = all.filter((path) => !isManualFenceDevice(deviceOf(path)));
    // A watchdog has no password that could change, and the forecast asks for its first drill.
    const queried = testable.filter((path) => !isWatchdogFenceDevice(deviceOf(path)));
    const failed = { subject: node, fix: `see crm explain fence ${node}` };
    return [
      ...(attempts === null
        ? []
        : [newFinding('fencing-failed', `the fencing of ${node} has failed`, failed)]),
      ...testable.flatMap((path) => failureFindings(path, !queried.includes(path))),
      ...(queried.length > 0 ? ageFindings(node, queried, now.getTime()) : []),
      ...(testable.length > 0 ? [] : [withoutDevice(node, all.length > 0 || isTimed)]),
    ];
  });
}

function withoutDevice(node: string, hasOtherMeans: boolean): Finding {
  const text =
    'only manual fencing or an inactive watchdog is available, and neither can be tested with a drill (docs/operate/watchdog.md)';
  return hasOtherMeans
    ? newFinding('fencing-untestable', text, { node })
    : newFinding('no-fence-device', `no fence device can fence ${node}`, {
        node,
        fix: 'add one (docs/operate/fencing.md)',
      });
}

function failureFindings(
  { target: node, device, executor, last }: FencePath,
  isWatchdog: boolean,
): readonly Finding[] {
  if (last?.isGood !== false) return [];
  const text = `the last use of ${device} from ${executor} failed: ${last.words}`;
  const fix = `remove the cause, then run ${fenceDrillCommand({ target: node, device, isWatchdog })}`;
  return [
    newFinding('fence-path-failed', text, { subject: device, node, sinceMs: last.atMs, fix }),
  ];
}

function ageFindings(node: string, paths: readonly FencePath[], nowMs: number): readonly Finding[] {
  const details = { node, fix: `crm fence drill ${node}` };
  const goodMs = Math.max(...paths.map(({ goodAtMs }) => goodAtMs ?? -Infinity));
  const days = Math.floor((nowMs - goodMs) / DAY_MS);
  if (goodMs === -Infinity)
    return [newFinding('fencing-untested', 'fencing has never been tested', details)];
  return days > TEST_DAYS_MAX
    ? [newFinding('fencing-test-old', `fencing was last tested ${days} days ago`, details)]
    : [];
}
