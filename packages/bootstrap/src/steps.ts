/** Models a setup as steps that can be repeated, and rolled back in reverse order. */
import { parseJson } from '@holdfast/base';

export type SetupStep =
  /** Writes a file at a path relative to the root directory. An existing file is kept as a backup next to it. */
  | {
      readonly kind: 'file';
      readonly path: string;
      readonly mode: number;
      /** The file's content. If absent, a new random key is generated. */
      readonly content?: string | Uint8Array;
    }
  /** Creates an empty directory. The data of an earlier cluster is kept as a backup next to it. */
  | { readonly kind: 'empty-folder'; readonly path: string }
  | { readonly kind: 'boot' }
  | { readonly kind: 'start' };

/** A completed step. `keptAs` is the backup path of the file or directory that it replaced. */
export type CompletedSetupStep = {
  readonly kind: SetupStep['kind'];
  readonly path?: string;
  readonly keptAs?: string;
};

export type SetupUndo =
  | { readonly kind: 'remove' | 'set-aside'; readonly path: string }
  | { readonly kind: 'put-back'; readonly path: string; readonly from: string }
  | { readonly kind: 'stop' | 'no-boot' };

/** The progress of a setup, stored on the host. It contains no secrets. */
export type SetupRecord = {
  readonly command: 'init' | 'join';
  readonly node: string;
  readonly isComplete: boolean;
  readonly completed: readonly CompletedSetupStep[];
};

/** Returns the record of this step if an earlier run of the setup completed it. */
export function completedSetupStep(
  completed: readonly CompletedSetupStep[],
  step: SetupStep,
): CompletedSetupStep | undefined {
  const path = 'path' in step ? step.path : undefined;
  return completed.find((done) => done.kind === step.kind && done.path === path);
}

/**
 * Returns the actions that roll back the completed steps in reverse order. The daemon is always stopped first,
 * because it may be running even if an interrupted start step was never recorded.
 */
export function planSetupUndo(completed: readonly CompletedSetupStep[]): readonly SetupUndo[] {
  return [{ kind: 'stop' }, ...completed.toReversed().flatMap(planSetupStepUndo)];
}

/** Returns the actions that roll back one step, without stopping the daemon. */
export function planSetupStepUndo({
  kind,
  path = '',
  keptAs,
}: CompletedSetupStep): readonly SetupUndo[] {
  switch (kind) {
    case 'start':
      return [];
    case 'boot':
      return [{ kind: 'no-boot' }];
    // Move the directory aside instead of deleting it, because the data that the cluster has stored there may still
    // be needed.
    case 'empty-folder':
      return [{ kind: 'set-aside', path }, ...putBack(path, keptAs)];
    case 'file':
      return keptAs === undefined ? [{ kind: 'remove', path }] : putBack(path, keptAs);
  }
}

function putBack(path: string, from: string | undefined): readonly SetupUndo[] {
  return from === undefined ? [] : [{ kind: 'put-back', path, from }];
}

export function formatSetupRecord(record: SetupRecord): string {
  return `${JSON.stringify(record, undefined, 2)}\n`;
}

/** Parses a setup record. Returns undefined if the text is not a valid record. */
export function parseSetupRecord(text: string): SetupRecord | undefined {
  const read = parseJson(text) as Partial<SetupRecord> | null | undefined;
  const isWhole = typeof read?.node === 'string' && Array.isArray(read.completed);
  return isWhole ? (read as SetupRecord) : undefined;
}
