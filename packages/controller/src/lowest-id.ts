/** The order of the nodes that decides every tie between the two nodes of a pair. */
import type { NodeId } from '@holdfast/base';
import type { ControllerState } from './state.ts';

export function hasLowestId({ config }: ControllerState, id: NodeId = config.self): boolean {
  return id === Math.min(...config.names.keys());
}
