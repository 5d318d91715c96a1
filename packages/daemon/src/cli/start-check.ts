/** `holdfastd --check`: runs the startup checks without arming a watchdog, opening a port or writing a file. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail, type NodeName, ok, type Result } from '@holdfast/base';
import {
  clusterOption,
  type Configuration,
  decodeCibFile,
  emptyCib,
  readConfiguration,
} from '@holdfast/cib';
import {
  checkSbdWatch,
  readFencingConfig,
  type SbdWatchFinding,
  watchdogFencingTimeConflicts,
} from '@holdfast/fencing';
import { readSbdDiskUuid } from '@holdfast/sbd';
import type { WatchdogSettings } from '@holdfast/watchdog';
import { inspectWatchdogKeeperSlots, notAWatchdog } from '@holdfast/watchdog-keeper';
import { CIB_FILE } from '../storage/cib-files.ts';
import { HOLDFASTD_EXIT, refuseToStart, type StartFault } from './exit.ts';
import { loadConfiguration } from '../config/node-configuration.ts';
import type { HoldfastdOptions } from './options.ts';
import { type DaemonPaths, pathsUnder } from '../config/paths.ts';
import { ownSbdAnnouncement } from '../node/sbd-watch.ts';
import { readWatchdogFile } from '../config/watchdog-file.ts';

type Checked = Result<readonly string[], StartFault>;

/**
 * Prints the warnings to standard output, or all findings if `isJson` is set. If a check fails, the exit code is the
 * same as for a failed start.
 */
export async function checkDaemonStart(options: HoldfastdOptions, isJson: boolean): Promise<void> {
  const paths = pathsUnder(options.root, options.configuration);
  const configured = await loadConfiguration(paths, options);
  const checked = configured.ok
    ? await checkWatchdog(paths, configured.value.self.name)
    : configured;
  const configurationWarnings = configured.ok ? configured.value.warnings : [];
  const warnings = checked.ok ? checked.value : [];
  if (isJson) {
    const errors = checked.ok ? [] : checked.fault.sentences;
    process.stdout.write(`${JSON.stringify({ errors, configurationWarnings, warnings })}\n`);
    if (!checked.ok) process.exitCode = checked.fault.code;
    return;
  }
  for (const warning of [...configurationWarnings, ...warnings])
    process.stdout.write(`${warning}\n`);
  if (!checked.ok) refuseToStart(checked.fault);
}

async function checkWatchdog(paths: DaemonPaths, node: NodeName): Promise<Checked> {
  const read = readWatchdogFile(paths.guard);
  if (!read.ok) return fail({ code: HOLDFASTD_EXIT.config, sentences: [read.fault] });
  const configuration = storedConfiguration(paths);
  const settings = read.value;
  const devices = settings ? await checkDevices(settings, configuration, node) : ok([]);
  if (!devices.ok) {
    const { code, sentences } = devices.fault;
    return fail({ code, sentences: sentences.map((text) => `${paths.guard}: ${text}`) });
  }
  const { problems, isUnfenceable } = await checkOwnSbdWatch(settings, configuration, node);
  if (!isUnfenceable) return ok([...devices.value, ...problems]);
  const sentences = [
    ...problems,
    `${node} would not run any resources because no device can fence it`,
  ];
  return fail({ code: HOLDFASTD_EXIT.config, sentences });
}

async function checkDevices(
  settings: WatchdogSettings,
  configuration: Configuration,
  node: NodeName,
): Promise<Checked> {
  const { device, disks, timeoutMs, warnings } = settings;
  const code = HOLDFASTD_EXIT.unavailable;
  const missing = device.kind === 'device' ? notAWatchdog(device.path) : undefined;
  if (missing !== undefined) return fail({ code, sentences: [missing] });
  const found =
    disks.length > 0
      ? await inspectWatchdogKeeperSlots(settings, node)
      : ok({ header: { watchdogMs: timeoutMs, msgwaitMs: undefined }, lost: [] });
  if (!found.ok) return fail({ code, sentences: [found.fault] });
  const { header, lost } = found.value;
  const times = { timeoutMs: header.watchdogMs, msgwaitMs: header.msgwaitMs };
  const sentences = watchdogFencingTimeConflicts(times, configuration);
  return sentences.length > 0
    ? fail({ code: HOLDFASTD_EXIT.config, sentences })
    : ok([...warnings, ...lost]);
}

async function checkOwnSbdWatch(
  settings: WatchdogSettings | undefined,
  configuration: Configuration,
  name: NodeName,
): Promise<SbdWatchFinding> {
  if (!clusterOption(configuration, 'stonith-enabled'))
    return { problems: [], isUnfenceable: false };
  const watched = await Promise.all(
    (settings?.disks ?? []).map(async (path) => ({ path, uuid: await readSbdDiskUuid(path) })),
  );
  const own = await ownSbdAnnouncement(watched, configuration);
  const hasWatchdog = settings !== undefined && watched.length === 0;
  return checkSbdWatch(readFencingConfig(configuration), { name, watched, hasWatchdog }, [own]);
}

/**
 * Returns the stored configuration. A missing or damaged CIB does not prevent startup, because the CIB will be copied
 * from another member.
 */
function storedConfiguration({ state }: DaemonPaths): Configuration {
  let text: string;
  try {
    text = readFileSync(join(state, CIB_FILE), 'utf8');
  } catch {
    text = '';
  }
  const decoded = decodeCibFile(text);
  return readConfiguration(decoded.ok ? decoded.value.root : emptyCib()).configuration;
}
