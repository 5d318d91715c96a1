/**
 * Runs both schedulers on the same CIB to check whether the switch would move any resource. For a stopped cluster, the
 * check compares which resources each scheduler would start and where.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { epochMs, wallClockNow } from '@holdfast/base';
import {
  describeCibReadFault,
  formatXml,
  readCib,
  type XmlElement,
  withDefaultTimeZone,
} from '@holdfast/cib';
import { describeWhatIfSimulationFault, simulateWhatIf } from '@holdfast/scheduler';
import { runHostProgram } from '../../../host/run-program.ts';
import { localTimeZone } from '../../../host/time-zone.ts';

export type PlacementComparison = {
  /** Holdfast's planned actions, one per line: `Start web ( haone )`. */
  readonly byHoldfast: readonly string[];
  /** Pacemaker's planned actions, or undefined if they could not be obtained; `whyUnknown` then gives the reason. */
  readonly byPacemaker: readonly string[] | undefined;
  readonly whyUnknown: string;
};

/** Runs both schedulers. `up` lists the nodes to treat as online, because a CIB on disk shows none as online. */
export async function comparePlacement(
  cib: XmlElement,
  up: readonly string[],
): Promise<PlacementComparison> {
  const text = formatXml(cib);
  const byHoldfast = planOfHoldfast(formatXml(withDefaultTimeZone(cib, localTimeZone())), up);
  const directory = await mkdtemp(join(tmpdir(), 'holdfast-'));
  try {
    const file = join(directory, 'cib.xml');
    await writeFile(file, text, { mode: 0o600 });
    const words = ['--simulate', '--xml-file', file, ...up.flatMap((name) => ['--node-up', name])];
    const { code, stdout, stderr } = await runHostProgram('crm_simulate', words);
    return code === 0
      ? { byHoldfast, byPacemaker: transitionSummary(stdout), whyUnknown: '' }
      : { byHoldfast, byPacemaker: undefined, whyUnknown: stderr.trim().split('\n').at(-1) ?? '' };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

function planOfHoldfast(text: string, up: readonly string[]): readonly string[] {
  const read = readCib(text);
  if (!read.ok) return [describeCibReadFault(read.fault)];
  const { cib } = read.value;
  const injections = up.map((node) => ({ kind: 'node', node, to: 'up' }) as const);
  const pretended = simulateWhatIf({ cib, now: epochMs(wallClockNow()), injections });
  return pretended.ok
    ? transitionSummary(pretended.value.summary())
    : [describeWhatIfSimulationFault(pretended.fault)];
}

/** Returns the lines under "Transition Summary:" without column padding. Both programs use the same format. */
export function transitionSummary(report: string): readonly string[] {
  const [, rest = ''] = report.split(/^Transition Summary:\n/m);
  const [part = ''] = rest.split(/^(?! {2}\* )/m);
  return part
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.replace(/^ {2}\* /, '').replace(/\s+/g, ' '));
}
