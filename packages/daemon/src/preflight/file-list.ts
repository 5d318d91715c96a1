/** Lists the files of the primitives on this node, including those that are stopped. */
import { errorMessage } from '@holdfast/base';
import type { Methods } from '@holdfast/ipc';
import type { Runners } from '@holdfast/runners';
import type { FileTarget } from './targets.ts';

export type LocalFileList = Methods['resource.files']['result'];

export async function listLocalFiles(
  runners: Pick<Runners, 'preflight'>,
  node: string,
  targets: readonly FileTarget[],
): Promise<LocalFileList> {
  const files: LocalFileList['files'][number][] = [];
  const gaps: LocalFileList['gaps'][number][] = [];
  for (const { resource, fileRequest } of targets) {
    try {
      const { listed = [] } = await runners.preflight(fileRequest);
      files.push(...listed.map((each) => ({ node, resource, ...each })));
    } catch (cause) {
      gaps.push({ node, resource, reason: errorMessage(cause) });
    }
  }
  return { files, gaps };
}
