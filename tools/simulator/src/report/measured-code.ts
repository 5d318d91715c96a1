/** The code whose branches `--coverage` counts. This module must not import that code. */

export type Area = {
  readonly name: string;
  /** The beginnings of the paths of its source files, relative to the root of the repository. */
  readonly paths: readonly string[];
};

const wholePackage = (name: string): Area => ({ name, paths: [`packages/${name}/src/`] });

/** The code whose wrong decisions break a guarantee. Only these areas count toward the total. A file belongs to the
 * first area that contains it. */
export const SAFETY_CODE: readonly Area[] = [
  ...['quorum', 'fencing', 'fencer', 'power-monitor', 'qdevice'].map(wholePackage),
  { name: 'client-links', paths: ['packages/recovery/src/client-links/'] },
  ...['recovery', 'controller'].map(wholePackage),
  { name: 'borrowing', paths: ['packages/node/src/borrowing/'] },
  { name: 'agents/volume', paths: ['agents/volume/src/'] },
  { name: 'agents/postgres', paths: ['agents/postgres/src/'] },
];

/** The other state machines. */
export const OTHER_CODE: readonly Area[] = [
  ...['node', 'transition', 'executor', 'watchdog', 'totem', 'links', 'attributes'],
  'scheduler',
].map(wholePackage);

/**
 * The safety code that makes none of the cluster's decisions, as the beginning of a path and the reason. The report gives each figure
 * with and without these files.
 */
export const NOT_SIMULATED: Readonly<Record<string, string>> = {
  'packages/fencing/src/verify/': 'the warnings of `crm verify` and `crm status`',
  'packages/fencing/src/arbitrator-placement.ts': 'the warnings about the place of the arbitrator',
  'packages/fencing/src/ring-layout.ts': 'the warnings about corosync.conf',
  'packages/fencing/src/hypervisors.ts': 'findings and the failover forecast',
  'packages/power-monitor/src/status.ts': 'the reports for status output',
  'packages/qdevice/src/server/view.ts': 'the output of `holdfast arbiter status`',
  'agents/postgres/src/server/checks.ts': 'the warnings about the setup, and `validate-all`',
  'agents/postgres/src/server/hba.ts':
    'reads pg_hba.conf for those warnings and for the preflight check',
  'agents/postgres/src/server/preflight.ts':
    'the preflight check, which only the failover forecast uses',
  'agents/postgres/src/server/modules.ts': 'a part of the preflight check',
  'agents/postgres/src/server/session.ts': 'the pipes to `psql`, which the model replaces',
};

export const REPOSITORY_URL = new URL('../../../../', import.meta.url);

/** Returns the directory of the package or agent that contains a source path, such as `packages/node`. */
export function packageDirectory(path: string): string {
  return path.split('/src/')[0] ?? path;
}
