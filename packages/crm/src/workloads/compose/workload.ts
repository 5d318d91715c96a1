/** A Compose project. */
import { isAgent } from '../common/preparation.ts';
import { COMPOSE_AGENT } from './host.ts';
import { prepareCompose, rebuildCompose } from './prepare.ts';
import { composeRemoval } from './remove.ts';
import type { WorkloadPart } from '../common/workload.ts';
import { IMAGES, type ImagesStep } from './images.ts';

declare module '../common/plan.ts' {
  interface Steps {
    readonly images: ImagesStep;
  }
}

export const COMPOSE: WorkloadPart = {
  owns: isAgent(COMPOSE_AGENT),
  steps: { images: IMAGES },
  prepare: prepareCompose,
  rebuild: rebuildCompose,
  remove: ({ nodes }, primitive) => composeRemoval(nodes, primitive),
};
