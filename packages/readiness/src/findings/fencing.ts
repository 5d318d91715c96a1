/** The findings about the configuration of fencing, and about the results of its last uses. */
import { type CibFault, clusterOption, type Configuration, describeCibFault } from '@holdfast/cib';
import { FINDING_CODES, type FindingCode, newFinding } from '@holdfast/crm-status';
import {
  cibFaultsWithArbitrator,
  isManualFenceDevice,
  isWatchdogFenceDevice,
  readFencingConfig,
  verifyFencing,
} from '@holdfast/fencing';
import type { FencePath, Finding } from '@holdfast/ipc';
import type { FindingsInput } from './input.ts';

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
  const untestable = readFencingConfig(configuration)
    .devices.filter((each) => isManualFenceDevice(each) || isWatchdogFenceDevice(each))
    .map(({ id }) => id);
  const isTimed = clusterOption(configuration, 'stonith-watchdog-timeout') !== 0;
  return fencing.targets.flatMap(({ node, attempts }) => {
    const all = fencing.paths.filter(({ target }) => target === node);
    const paths = all.filter(({ device }) => !untestable.includes(device));
    const failed = { subject: node, fix: `see crm explain fence ${node}` };
    return [
      ...(attempts === null
        ? []
        : [newFinding('fencing-failed', `the fencing of ${node} has failed`, failed)]),
      ...(paths.length > 0
        ? testFindings(node, paths, now.getTime())
        : [withoutDevice(node, all.length > 0 || isTimed)]),
    ];
  });
}

function withoutDevice(node: string, hasOtherMeans: boolean): Finding {
  const text =
    'only a watchdog or manual fencing is available, and neither can be tested with a drill (docs/operate/watchdog.md)';
  return hasOtherMeans
    ? newFinding('fencing-untestable', text, { node })
    : newFinding('no-fence-device', `no fence device can fence ${node}`, {
        node,
        fix: 'add one (docs/operate/fencing.md)',
      });
}

function testFindings(
  node: string,
  paths: readonly FencePath[],
  nowMs: number,
): readonly Finding[] {
  const fix = `crm fence drill ${node}`;
  const findings = paths.flatMap(({ device, executor, last }) =>
    last?.isGood === false
      ? newFinding(
          'fence-path-failed',
          `the last use of ${device} from ${executor} failed: ${last.words}`,
          { subject: device, node, sinceMs: last.atMs, fix: `remove the cause, then run ${fix}` },
        )
      : [],
  );
  const goodMs = Math.max(...paths.map(({ goodAtMs }) => goodAtMs ?? -Infinity));
  const days = Math.floor((nowMs - goodMs) / DAY_MS);
  if (goodMs === -Infinity)
    findings.push(newFinding('fencing-untested', 'fencing has never been tested', { node, fix }));
  else if (days > TEST_DAYS_MAX)
    findings.push(
      newFinding('fencing-test-old', `fencing was last tested ${days} days ago`, { node, fix }),
    );
  return findings;
}
