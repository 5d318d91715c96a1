/** Prepares the run and state directories at startup, and loads the stored state. */
import { mkdir } from 'node:fs/promises';
import { errorMessage, fail, ok, type Result, wallClockNow } from '@holdfast/base';
import { freeSocketPath, IpcError } from '@holdfast/ipc';
import { migrateStoredData } from '@holdfast/migration';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';
import {
  type FencingRecords,
  type LoadedState,
  loadFencingRecords,
  loadStateDirectory,
} from './load-state.ts';
import type { DaemonPaths } from '../config/paths.ts';
import { probeStateDisk, stateDirectoryBytesNeeded } from './state-disk.ts';
import { countCrashes } from './crash-record.ts';
import { ResumeFile } from './resume-file.ts';
import { takeRememberedNodes } from './remembered-nodes.ts';
import type { StoppedNodes, StoredResumeRecord } from '@holdfast/controller';
import { ringIncarnationFromClock } from '@holdfast/ring-thread';

export type PreparedState = LoadedState &
  FencingRecords & {
    /** The lowest number that this daemon's incarnation may have. */
    readonly clockIncarnation: number;
    readonly resume: StoredResumeRecord;
    readonly resumeFile: ResumeFile;
    readonly remembered: StoppedNodes | undefined;
  };

export async function prepareDirectories(
  paths: DaemonPaths,
): Promise<Result<PreparedState, StartFault>> {
  try {
    await mkdir(paths.run, { recursive: true, mode: 0o755 });
    // Fail before touching any state if another daemon is running on this node.
    await freeSocketPath(paths.socket);
    const loaded = loadStateDirectory(paths.state, paths.run, String(wallClockNow()));
    await probeStateDisk(paths.state, stateDirectoryBytesNeeded(0));
    const unconverted = migrateStoredData(paths, loaded.root);
    const resumeFile = new ResumeFile(paths.state);
    const clockIncarnation = ringIncarnationFromClock(wallClockNow());
    const resume = await resumeFile.takeOver(clockIncarnation, loaded.isCibWhole);
    return ok({
      ...loaded,
      ...loadFencingRecords(paths.state),
      trouble: [...loaded.trouble, ...unconverted],
      clockIncarnation,
      resume,
      resumeFile,
      remembered: await takeRememberedNodes(paths.state),
      safeMode: await countCrashes(paths.state, loaded.root),
    });
  } catch (cause) {
    if (cause instanceof IpcError) return taken(cause);
    const words = errorMessage(cause);
    return fail({
      code: HOLDFASTD_EXIT.io,
      sentences: [
        `${paths.state}: cannot use the state directory: ${words}; mount the disk or free up space, or specify another --root.`,
      ],
    });
  }
}

function taken({ message }: IpcError): Result<never, StartFault> {
  return fail({ code: HOLDFASTD_EXIT.unavailable, sentences: [message] });
}
