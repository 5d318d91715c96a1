/**
 * Switches a stopped host from Pacemaker to Holdfast without changing Pacemaker's own files. Every step is
 * idempotent, so an interrupted migration resumes when the command is repeated.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { encodeCibFile } from '@holdfast/cib';
import { HOLDFAST_CONF_PATH } from '@holdfast/corosync-conf';
import { changeBootUnit, enabledBootUnits } from '../../../host/boot-units.ts';
import { corosyncConfMode } from '../../../host/cluster-key.ts';
import { switchPacemakerCommands } from '../../../host/packaged-commands.ts';
import { writeHostFile } from '../../../host/replace-file.ts';
import type { PacemakerCluster } from './pacemaker-files.ts';
import {
  hostFileDigest,
  type PacemakerMoveRecord,
  readPacemakerMoveRecord,
  writePacemakerMoveRecord,
} from './record.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { isSystemdNode } from '../../../host/service.ts';

export const HOLDFAST_UNIT = 'holdfast.service';
/** Listed in the order in which they are disabled. */
const PACEMAKER_UNITS = [
  'pacemaker.service',
  'corosync-qdevice.service',
  'corosync.service',
  'sbd.service',
];

type NewFile = {
  readonly path: string;
  readonly content: string | Uint8Array;
  readonly mode: number;
};

/** Returns the files that Holdfast reads at startup, generated from Pacemaker's files. */
export function holdfastFilesFor(cluster: PacemakerCluster): readonly NewFile[] {
  const { confText, conf, cib, key } = cluster;
  const sbd = cluster.sbd?.content;
  return [
    { path: HOLDFAST_CONF_PATH, content: confText, mode: corosyncConfMode(conf) },
    ...(key === undefined ? [] : [{ path: 'etc/holdfast/authkey', content: key, mode: 0o400 }]),
    ...(sbd === undefined ? [] : [{ path: 'etc/holdfast/sbd', content: sbd, mode: 0o644 }]),
    ...cluster.unitSettings.files,
    {
      path: 'var/lib/holdfast/cib.xml',
      content: encodeCibFile({ root: cib, term: 0 }),
      mode: 0o600,
    },
  ];
}

/** Performs the switch. Returns one message per step, or an error. */
export async function switchToHoldfast(
  root: string,
  cluster: PacemakerCluster,
  at: string,
): Promise<Result<readonly string[], string>> {
  const before = await readPacemakerMoveRecord(root);
  if (before?.isDone === true)
    return fail(`this host was already switched over at ${before.at}; start Holdfast`);
  const files = holdfastFilesFor(cluster);
  const ours = new Set(before?.files.map(({ path }) => path));
  const foreign = files.find(({ path }) => !ours.has(path) && existsSync(join(root, path)));
  if (foreign !== undefined) {
    const path = join(root, foreign.path);
    return fail(
      `${path} already exists, so Holdfast is already configured on this host; move the file aside first`,
    );
  }
  const units = before?.units ?? (await enabledBootUnits(root, PACEMAKER_UNITS));
  const record: PacemakerMoveRecord = {
    at,
    units,
    files: files.map(({ path, content }) => ({ path, sha256: hostFileDigest(content) })),
    isDone: false,
  };
  await writePacemakerMoveRecord(root, record);
  for (const { path, content, mode } of files)
    await writeHostFile(join(root, path), content, { mode });
  // The two stacks must never be enabled at boot at the same time, even briefly.
  const disabled = await switchBootUnits(root, units, 'disable');
  const left = await enabledBootUnits(root, units);
  if (left.length > 0)
    return fail(
      `Holdfast was not enabled because Pacemaker would still start at boot: ${disabled.join('; ')}. Disable ${left.join(', ')} manually, then repeat the command`,
    );
  const said = [
    ...files.map(({ path }) => `wrote ${join(root, path)}`),
    ...disabled,
    ...(await switchBootUnits(root, [HOLDFAST_UNIT], 'enable')),
    ...(await switchPacemakerCommands(root, 'divert')),
  ];
  await writePacemakerMoveRecord(root, { ...record, isDone: true });
  return ok(said);
}

export async function switchBootUnits(
  root: string,
  units: readonly string[],
  to: 'enable' | 'disable',
): Promise<readonly string[]> {
  const said: string[] = [];
  for (const unit of units) {
    const fault = await changeBootUnit(root, unit, to);
    const how = to === 'enable' ? 'starts at boot' : 'no longer starts at boot';
    said.push(fault === undefined ? `${unit} ${how}` : `${unit} could not be ${to}d: ${fault}`);
  }
  if (isSystemdNode(root)) await runHostProgram('systemctl', ['daemon-reload']);
  return said;
}
