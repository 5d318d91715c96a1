/** Detects FIPS mode, which Holdfast does not support. */
import { getFips } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { fail, md5, ok, type Result } from '@holdfast/base';
import { HOLDFASTD_EXIT, type StartFault } from './exit.ts';

/**
 * Returns an error if FIPS mode prevents the daemon from running, and otherwise any warnings. A Node.js with its own
 * OpenSSL ignores the kernel's setting, and a cluster that runs on such a host must still start after an upgrade.
 */
export async function checkFipsMode(
  kernelFlag = '/proc/sys/crypto/fips_enabled',
): Promise<Result<readonly string[], StartFault>> {
  const isKernel = (await readFile(kernelFlag, 'utf8').catch(() => '')).trim() === '1';
  if (!isKernel && getFips() === 0) return ok([]);
  const source = isKernel ? `on this host (${kernelFlag} is 1)` : `in ${process.execPath}`;
  const problem = `FIPS mode is enabled ${source}, and Holdfast does not support it`;
  if (hasMd5())
    return ok([`${problem}: holdfastd runs, but uses algorithms that FIPS 140 does not approve.`]);
  return fail({
    code: HOLDFASTD_EXIT.config,
    sentences: [
      `${problem}: operation digests need MD5, which is disabled; use a host without FIPS mode.`,
    ],
  });
}

function hasMd5(): boolean {
  try {
    md5('');
    return true;
  } catch {
    return false;
  }
}
