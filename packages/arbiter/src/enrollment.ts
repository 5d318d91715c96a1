/**
 * Records which clusters have a certificate, so that no host can act in their name without one. Each has its own file,
 * because the `certificate` command and the server both create them.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';

/** A client chooses the name, so only a digest of it is safe in a path. */
function enrollmentFile(directory: string, cluster: string): string {
  return join(directory, `enrolled-${sha256(cluster).slice(0, 16)}`);
}

export function isEnrolled(directory: string, cluster: string): boolean {
  return existsSync(enrollmentFile(directory, cluster));
}

export function enroll(directory: string, cluster: string): void {
  if (!isEnrolled(directory, cluster))
    replaceFileSync(enrollmentFile(directory, cluster), `${cluster}\n`, { mode: 0o644 });
}
