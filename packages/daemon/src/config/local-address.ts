/** Waits for the network at startup. The daemon may start before DHCP, the name service or a bridge is ready. */
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, note, RENUMBER_ADVICE, RENUMBER_MARKER_PATH, type Result } from '@holdfast/base';
import { type UdpLinkAddresses, maxUdpPayload } from '@holdfast/transport-udp';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';
import { type DaemonLog, openLog } from '../process/log.ts';
import type { HoldfastdOptions } from '../cli/options.ts';
import type { DaemonPaths } from './paths.ts';
import { type DaemonConfiguration, loadConfiguration } from './node-configuration.ts';
import type { StartReport } from '../process/start-report.ts';

const LOOK_EVERY_MS = 500;

/** Resolves when an interface has one of this node's addresses. Logs a warning while it waits. */
export async function waitForDaemonAddress(
  links: readonly UdpLinkAddresses[],
  log: DaemonLog,
  report: StartReport,
): Promise<void> {
  const addresses = links.map(({ bind }) => bind.address);
  const isHere = (): boolean => addresses.some((address) => maxUdpPayload(address) !== undefined);
  if (isHere()) return;
  const wanted = addresses.join(' or ');
  const text = `no interface on this host has the address ${wanted}; holdfastd is waiting for it before joining the cluster; ${RENUMBER_ADVICE}`;
  log.write(note('warning', 'address-awaited', text, { addresses }));
  report.waiting(text);
  // crm takes the last entry of the log for the daemon's current state.
  const stop = (): void => {
    log.write(note('notice', 'address-awaited', 'holdfastd was stopped while it was waiting'));
    process.exit(0);
  };
  process.once('SIGTERM', stop);
  while (!isHere()) await sleep(LOOK_EVERY_MS);
  process.off('SIGTERM', stop);
  log.write(note('notice', 'address-awaited', `the address ${wanted} is now available`));
}

/** Returns the configuration once its host names can be resolved. Logs a warning while it waits. */
export async function configureDaemonInTime(
  paths: DaemonPaths,
  options: HoldfastdOptions,
  report: StartReport,
): Promise<Result<DaemonConfiguration, StartFault>> {
  const marker = await readFile(join(paths.root, RENUMBER_MARKER_PATH), 'utf8').catch(() => '');
  if (marker !== '') {
    const text = `a renumbering is unfinished; run crm cluster renumber ${marker.split('\n')[0] ?? ''}`;
    return fail({ code: HOLDFASTD_EXIT.config, sentences: [text] });
  }
  let log: DaemonLog | undefined;
  for (;;) {
    const configured = await loadConfiguration(paths, options);
    if (configured.ok || configured.fault.isPassing !== true) {
      log?.write(note('notice', 'name-awaited', 'finished waiting for name resolution'));
      return configured;
    }
    if (log === undefined) {
      log = openLog(paths.log, options.node ?? hostname(), !options.isQuiet);
      const why = configured.fault.sentences.join(' ');
      const text = `${why} holdfastd is waiting for name resolution before joining the cluster`;
      log.write(note('warning', 'name-awaited', text));
      report.waiting(text);
    }
    await sleep(LOOK_EVERY_MS);
  }
}
