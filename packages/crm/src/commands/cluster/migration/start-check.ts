/** Has the daemon validate the files that a switch would write, staged in a temporary directory. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { installedCommand } from '@holdfast/base/installation';
import { writeHostFile } from '../../../host/replace-file.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { PACEMAKER_CONF, PACEMAKER_KEY, type PacemakerCluster } from './pacemaker-files.ts';
import { holdfastFilesFor } from './switchover.ts';

/** Returns the warnings about SBD, or the reasons why the daemon would not start or run resources. */
export async function checkStartAfterSwitch(
  root: string,
  cluster: PacemakerCluster,
  localNode: string | undefined,
): Promise<Result<readonly string[], readonly string[]>> {
  // With a non-default root, the daemon is given its node name, so the node need not match this host.
  const node = localNode ?? (root === '/' ? undefined : cluster.conf.nodes[0]?.name);
  const staged = await mkdtemp(join(tmpdir(), 'holdfast-check-'));
  try {
    for (const { path, content, mode } of holdfastFilesFor(cluster))
      await writeHostFile(join(staged, path), content, { mode });
    const words = ['--check', '--root', staged, ...(node === undefined ? [] : ['--node', node])];
    const { code, stdout, stderr } = await runHostProgram(installedCommand('holdfastd'), words);
    const conf = join(staged, 'etc/holdfast/corosync.conf');
    const linesOf = (text: string): readonly string[] =>
      text
        .replaceAll(conf, join(root, PACEMAKER_CONF))
        .replaceAll(join(staged, 'etc/holdfast/authkey'), join(root, PACEMAKER_KEY))
        .replaceAll(join(staged, 'etc/holdfast/sbd'), cluster.sbd?.path ?? '')
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => line.replace(/^holdfastd: /, ''));
    if (code !== 0) return fail(linesOf(stderr));
    // The warnings about corosync.conf are already listed as differences.
    return ok(linesOf(stdout).filter((line) => !line.startsWith(join(root, PACEMAKER_CONF))));
  } finally {
    await rm(staged, { recursive: true, force: true });
  }
}
