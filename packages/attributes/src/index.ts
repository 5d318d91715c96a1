export type { AttributeChange, DueAttribute } from './change.ts';
export {
  clearFailCountAttributes,
  incrementFailCountAttribute,
  type FailedOperationKey,
  resourceOfFailureAttribute,
} from './fail-counts.ts';
export {
  attributeChangeFor,
  type AttributeRecord,
  attributeRecords,
  type AttributeRequest,
  isAttributeChangeVoid,
  withAttributeChanges,
} from './request.ts';
export {
  type AttributeSettings,
  attributeSettings,
  type AttributeTable,
  changeAttributes,
  mergeAttributeSettings,
  newestAttribute,
  NO_TRANSIENT_ATTRIBUTES,
  type TransientNodeAttributes,
  transientNodeAttributesOf,
  publishDampenedAttributes,
  setAttributeAtOnce,
  waitingAttributes,
} from './table.ts';
