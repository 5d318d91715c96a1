/** Formats action names for output (B8.2). */
import type { ScheduledAction } from '../work/action.ts';

/** Returns the operation key that the executor uses, based on the resource's history name if it has one. */
function operationKey(action: ScheduledAction): string {
  const { resource, task, intervalMs, meta, key } = action;
  const name = resource?.historyName;
  if (resource === undefined || name === undefined) return key;
  if (task === 'notify' || task === 'notified') {
    const type = meta.get('notify_key_type') ?? meta.get('notify_type') ?? '';
    const operation = meta.get('notify_key_operation') ?? meta.get('notify_operation') ?? '';
    return `${name}_${type}_notify_${operation}_0`;
  }
  return `${name}_${action.rare?.cancelled ?? task}_${intervalMs}`;
}

export function actionLabelOf(action: ScheduledAction): string {
  const { resource, task, node, meta, key } = action;
  if (task === 'stonith')
    return `stonith '${meta.get('stonith_action') ?? ''}' ${node?.name ?? ''}`;
  if (resource !== undefined) {
    const prefix = task === 'cancel' ? 'Cancel ' : '';
    const place = node === undefined ? (action.isPseudo ? '' : ' <none>') : ` ${node.name}`;
    const name = resource.historyName === undefined ? key : operationKey(action);
    return `${prefix}${name}${place}`;
  }
  return node === undefined ? key : `${task} ${node.name}`;
}

/**
 * Returns the key under which the controller records the action. A notification is keyed by the operation it
 * announces, not by that operation's completion.
 */
export function filedActionKey(action: ScheduledAction): string {
  const { resource, task, intervalMs, meta, key } = action;
  const name = resource?.historyName;
  if (resource === undefined || name === undefined) return key;
  if (task === 'notify') {
    const type = meta.get('notify_type') ?? '';
    return `${name}_${type}_notify_${meta.get('notify_operation') ?? ''}_0`;
  }
  return `${name}_${action.rare?.cancelled ?? task}_${intervalMs}`;
}
