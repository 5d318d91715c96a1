/** Describes what the removal of `crm setup kubernetes` leaves behind. */
import { ok } from '@holdfast/base';
import type { PlannedPart, RemovalContext } from '../common/removal.ts';
import { KUBERNETES_DIRECTORY } from './files.ts';

export function kubernetesRemoval({ primitives }: RemovalContext): PlannedPart {
  const has = (type: string): boolean => primitives.some(({ agent }) => agent.type === type);
  return ok({
    warnings: [
      ...(has('volume') || has('postgres')
        ? ['the Kubernetes API will stop, because its datastore is stopped']
        : []),
      ...(has('address') ? ['clients and kubelets will lose the floating address of the API'] : []),
      'Kubernetes will no longer be notified of fenced nodes',
    ],
    summary: [
      `Kubernetes was not reset. The service account kube-system/holdfast and the keys in ${KUBERNETES_DIRECTORY} remain.`,
    ],
  });
}
