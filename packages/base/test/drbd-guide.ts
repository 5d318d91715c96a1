/** Extracts the configuration snippets of the two-node DRBD guide verbatim from its text. */
import { readFileSync } from 'node:fs';
import { casesPath } from './third-party.ts';

const CONFIGURE = /^sudo crm configure <<EOF\n.*?^EOF$/gms;

export type DrbdGuide = {
  /** The `sudo crm configure <<EOF …` blocks in order: first the disk and its file system, then the service. */
  readonly configure: readonly string[];
  readonly corosyncConf: string;
  /** DRBD's resource r0. */
  readonly resource: string;
  /** The unit that the cluster starts, which restarts the actual service. */
  readonly failoverUnit: string;
  readonly serviceUnit: string;
  /** The single-line commands that show the status, move the file system, and clear the move. */
  readonly commands: readonly string[];
};

/** Addresses of the guide's machines, keyed by placeholder name. */
export type GuideAddresses = Readonly<Record<'HAONE_ADDR' | 'HATWO_ADDR' | 'netaddr', string>>;

/** Replaces the placeholders for which `addresses` has a value. */
export function readDrbdGuide(addresses: Partial<GuideAddresses> = {}): DrbdGuide {
  const path = casesPath('guide');
  const text = readFileSync(path, 'utf8');
  const piece = (what: string, pattern: RegExp): string => {
    const [, found] = pattern.exec(text) ?? [];
    if (found === undefined) throw new Error(`the guide in ${path} has no ${what}`);
    return Object.entries(addresses).reduce(
      (made, [place, address]) => made.replaceAll(`\${${place}}`, address),
      found,
    );
  };
  return {
    configure: text.match(CONFIGURE) ?? [],
    corosyncConf: piece('corosync.conf', /tee \/etc\/corosync\/corosync\.conf\n(.*?)^EOF$/ms),
    resource: piece('r0.res', /tee \/etc\/drbd\.d\/r0\.res\n(.*?)^EOF$/ms),
    commands: text.match(/^sudo crm (status|resource).*/gm) ?? [],
    serviceUnit: piece('unit for the service', /^```\n(\[Unit\]\nDescription=K8s.*?)^```$/ms),
    failoverUnit: piece(
      'unit for the cluster',
      /^```\n(\[Unit\]\nDescription=Managed by Pacemaker.*?)^```$/ms,
    ),
  };
}
