/** Replaces the commands with which a stored plan of formats 3 to 5 would roll back the preparation of a disk. */
import { shellLine } from '@holdfast/base';
import { markCommand, type MarkedDisk, undoMetadataCommands, usableBytes } from '@holdfast/drbd';

export type StoredStep = {
  readonly kind: string;
  readonly commands?: readonly string[];
  readonly undo?: readonly string[];
  readonly keptNote?: string;
  readonly isBlank?: boolean;
  readonly disks?: readonly MarkedDisk[];
};

export function convertRollback(steps: readonly StoredStep[]): readonly StoredStep[] {
  const disks = steps.flatMap((step) => (step.kind === 'synchronize' ? (step.disks ?? []) : []));
  return steps.map((step, index) => {
    const { commands = [], undo = [], keptNote = '' } = step;
    // Format 3 cannot identify its disk, and would wipe whichever one has that path by now.
    if (undo[0]?.startsWith('wipefs ') === true)
      return { ...step, undo: [shellLine('echo', `warning=${keptNote}`)] };
    // Formats 4 and 5 would leave a part of the metadata on a blank disk, which the next setup would take for data.
    const disk = disks.find((each) => commands.includes(markCommand(each)));
    return disk !== undefined && steps[index - 1]?.isBlank === true
      ? { ...step, undo: undoMetadataCommands(disk, usableBytes(disk.sizeBytes)) }
      : step;
  });
}
