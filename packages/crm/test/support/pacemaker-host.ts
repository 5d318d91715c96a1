/** Creates a root directory with the files of a stopped Pacemaker node. */
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { EndedProgram } from '@holdfast/base/test/run-program.js';
import type { Test } from 'tap';
import { shellFor } from './crm.js';

/** The files that Debian's Corosync 3.1.7 and Pacemaker 2.1.5 left on a stopped two-node cluster. */
export const RECORDED = join(import.meta.dirname, '../../test/pacemaker-host');
export const PACEMAKER_CIB = 'var/lib/pacemaker/cib/cib.xml';

export const WANTS = 'etc/systemd/system/multi-user.target.wants';
const UNIT = '[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n';
/** An agent that reports a resource as running if the file `RESOURCE.runs` exists in the host's root. */
const AGENT = `#!/bin/sh
case "$1" in
monitor) [ -e "$HOLDFAST_ROOT/$OCF_RESOURCE_INSTANCE.runs" ] || exit 7 ;;
*) exit 0 ;;
esac
`;

export type Host = {
  readonly root: string;
  readonly crm: (...words: readonly string[]) => Promise<EndedProgram>;
};

export function put(root: string, path: string, content: string, mode = 0o644): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content, { mode });
}

/** Creates a root directory with all files of a stopped Pacemaker node. */
export async function pacemakerHost(t: Test): Promise<Host> {
  const root = await mkdtemp(join(tmpdir(), 'holdfast-host-'));
  t.teardown(() => {
    rmSync(root, { recursive: true, force: true });
  });
  mkdirSync(join(root, 'var/lib/pacemaker/cib'), { recursive: true });
  for (const name of ['cib.xml', 'cib.xml.sig'])
    cpSync(join(RECORDED, name), join(root, 'var/lib/pacemaker/cib', name));
  // A node without a name in corosync.conf appears under its host name in the CIB.
  const conf = readFileSync(join(RECORDED, 'corosync.conf'), 'utf8');
  put(root, 'etc/corosync/corosync.conf', conf.replace('    name: node2\n', ''));
  put(root, 'etc/corosync/authkey', 'k'.repeat(256), 0o400);
  for (const unit of ['corosync', 'pacemaker', 'sbd', 'holdfast'])
    put(root, `usr/lib/systemd/system/${unit}.service`, UNIT);
  mkdirSync(join(root, WANTS), { recursive: true });
  for (const unit of ['corosync', 'pacemaker'])
    symlinkSync(`/usr/lib/systemd/system/${unit}.service`, join(root, WANTS, `${unit}.service`));
  for (const agent of ['heartbeat/Dummy', 'pacemaker/Stateful'])
    put(root, `usr/lib/ocf/resource.d/${agent}`, AGENT, 0o755);
  const crm = async (...words: readonly string[]): Promise<EndedProgram> => {
    const isForced = words[0] === '--force';
    const shell = await shellFor({ path: join(root, 'no.sock') }, isForced, root);
    const code = await shell.runCommand(...words.slice(isForced ? 1 : 0));
    return { code, ...shell.said };
  };
  return { root, crm };
}
