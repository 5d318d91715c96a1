/** The parts of an action's context that call the cluster manager. */
import { dataRecords, type DataRecords } from './data-records.ts';
import {
  type Caller,
  nodeAttributes,
  type NodeAttributes,
  promotionScore,
  type PromotionScore,
} from './node-attributes.ts';

export type ClusterAccess = {
  readonly attributes: NodeAttributes;
  readonly records: DataRecords;
  readonly promotionScore: PromotionScore;
};

/** Every call goes through `caller.run`, which can limit its time. */
export function clusterAccess(caller: Caller): ClusterAccess {
  const attributes = nodeAttributes(caller);
  return {
    attributes,
    records: dataRecords(attributes, caller.resource),
    promotionScore: promotionScore(caller),
  };
}
