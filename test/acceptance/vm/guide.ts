/** Extracts the configuration snippets of the two-node DRBD guide verbatim from its text. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHARED } from '@holdfast/base/test/needs.js';

const FOLDER = join(SHARED, 'seeds');
const CONFIGURE = /^sudo crm configure <<EOF\n.*?^EOF$/gms;

export type DrbdGuide = {
  /** The `sudo crm configure <<EOF …` blocks in order: first the disk and its file system, then the service. */
  readonly configure: readonly string[];
  readonly corosyncConf: string;
  /** DRBD's resource r0. */
  readonly resource: string;
  /** The unit that the cluster starts, which restarts the actual service. */
  readonly failoverUnit: string;
};

/** Addresses of the guide's machines, keyed by placeholder name. */
export type GuideAddresses = Readonly<Record<'HAONE_ADDR' | 'HATWO_ADDR' | 'netaddr', string>>;

export function readDrbdGuide(addresses: GuideAddresses): DrbdGuide {
  const names = existsSync(FOLDER) ? readdirSync(FOLDER) : [];
  const texts = names.map((name) => readFileSync(join(FOLDER, name), 'utf8'));
  const text = texts.find((each) => each.match(CONFIGURE) !== null);
  if (text === undefined) throw new Error(`${FOLDER} has no guide with "sudo crm configure <<EOF"`);
  const piece = (what: string, pattern: RegExp): string => {
    const [, found] = pattern.exec(text) ?? [];
    if (found === undefined) throw new Error(`the guide in ${FOLDER} has no ${what}`);
    return Object.entries(addresses).reduce(
      (made, [place, address]) => made.replaceAll(`\${${place}}`, address),
      found,
    );
  };
  return {
    configure: text.match(CONFIGURE) ?? [],
    corosyncConf: piece('corosync.conf', /tee \/etc\/corosync\/corosync\.conf\n(.*?)^EOF$/ms),
    resource: piece('r0.res', /tee \/etc\/drbd\.d\/r0\.res\n(.*?)^EOF$/ms),
    failoverUnit: piece(
      'unit for the cluster',
      /^```\n(\[Unit\]\nDescription=Managed by Pacemaker.*?)^```$/ms,
    ),
  };
}
