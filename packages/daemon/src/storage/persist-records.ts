/** Writes each of the node's small persistent records to its file. */
import type { NodeEffect, NodeInput } from '@holdfast/node';
import { writeAgentSecret } from '@holdfast/runners';
import type { ActiveResourcesFile } from './active-resources.ts';
import type { KeptAttributesFile } from './saved-attributes.ts';
import {
  FENCE_HISTORY_FILE,
  POWER_ON_FILE,
  POWER_RECORDS_FILE,
  QUORUM_RECORD_FILE,
} from './load-state.ts';
import type { StateDisk } from './state-disk.ts';
import type { ResumeFile } from './resume-file.ts';

type Files = {
  readonly root: string;
  readonly disk: StateDisk;
  readonly attributes: KeptAttributesFile;
  readonly active: ActiveResourcesFile;
  readonly resumeFile: ResumeFile;
};

export type PersistEffect = Extract<NodeEffect, { kind: `persist-${string}` | 'secret-file' }>;

export function isPersistEffect(effect: NodeEffect): effect is PersistEffect {
  return effect.kind.startsWith('persist-') || effect.kind === 'secret-file';
}

export function persistNodeRecord(
  { root, disk, attributes, active, resumeFile }: Files,
  effect: PersistEffect,
  reply: (input: NodeInput) => void,
): void {
  switch (effect.kind) {
    case 'persist-quorum':
      disk.keep(QUORUM_RECORD_FILE, `${JSON.stringify(effect.record)}\n`);
      return;
    case 'persist-fences':
      disk.keep(FENCE_HISTORY_FILE, effect.text);
      return;
    case 'persist-power-records':
      disk.keep(POWER_RECORDS_FILE, effect.text);
      return;
    case 'persist-power-on':
      void disk.keepNow(POWER_ON_FILE, effect.text).then(() => {
        reply({ kind: 'power-on-stored', revision: effect.revision });
      });
      return;
    case 'persist-resume':
      void resumeFile.store(effect.record).then((failure) => {
        reply({ kind: 'resume-stored', revision: effect.revision, failure });
      });
      return;
    case 'secret-file':
      void writeAgentSecret(root, effect, effect.value).then((fault) => {
        reply({ kind: 'secret-file-end', id: effect.id, fault: fault ?? null });
      });
      return;
    case 'persist-active':
      active.write(effect.resources);
      return;
    case 'persist-attributes':
      attributes.write(effect.attributes);
      return;
  }
}
