export { auxiliaryUnit, isDisturbedBySuspension } from './auxiliary.ts';
export { mayBeLocal } from './circumstances.ts';
export {
  type FastCheckEffect,
  type FastCheckInput,
  newFastChecks,
  stepFastChecks,
} from './fast-checks.ts';
export { newServiceChecks, stepServiceChecks } from './machine.ts';
export { isCurrentPass, isCurrentUnknown } from './passes.ts';
export type {
  CheckOutage,
  CheckSituation,
  ServiceCheckEffect,
  ServiceCheckRecord,
} from './protocol.ts';
