/** Saves the definitions of this node's active resources, so that the next daemon can stop those that were deleted. */
import { join } from 'node:path';
import { note } from '@holdfast/base';
import type { ActiveResource } from '@holdfast/controller';
import type { DaemonLog } from '../process/log.ts';
import { BootFile } from './boot-file.ts';

export class ActiveResourcesFile {
  readonly #file: BootFile;

  constructor(runDirectory: string, log: Pick<DaemonLog, 'write'>) {
    this.#file = new BootFile(join(runDirectory, 'active-resources.json'), (reason) => {
      const text = `could not save the list of active resources (${reason}); after a restart, holdfastd will not stop those that have been deleted. Free up space in ${runDirectory}`;
      log.write(note('warning', 'attributes', text));
    });
  }

  read(): readonly ActiveResource[] {
    return (this.#file.read()['resources'] ?? []) as readonly ActiveResource[];
  }

  write(resources: readonly ActiveResource[]): void {
    this.#file.write({ resources });
  }
}
