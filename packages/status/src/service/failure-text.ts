/** Describes failures in the administrator's terms: units and URLs instead of operation keys. */
import { harmlessUrls, maskSecretsInMessage, systemdUnitName } from '@holdfast/base';
import { failedOperationText } from '../lines/failure-lines.ts';
import type { FailedOperation } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import type { CheckedService } from './checks.ts';

export function programName({ agent, xmlId }: ClusterResource): string {
  return agent?.class === 'systemd' ? systemdUnitName(agent.type) : xmlId;
}

/** Omits a URL's credentials, path and query, and a command's arguments, because they may be secret. */
export function checkTargetText({ target }: CheckedService): string {
  if (target.kind === 'url') return harmlessUrls(`${target.url.origin}${target.url.pathname}`);
  if (target.kind === 'dns') return `DNS on port ${target.port}`;
  return target.kind === 'tcp' ? `port ${target.port}` : (target.command[0] ?? '');
}

export function failedOperationName({ resource, entry }: FailedOperation): string {
  const name = programName(resource);
  if (entry.task !== 'monitor') return `the ${entry.task} operation of ${name}`;
  return entry.intervalMs > 0 ? name : `the probe of ${name}`;
}

export function resourceFailureText(failure: FailedOperation): string {
  return maskSecretsInMessage(
    `${failedOperationName(failure)} failed on ${failure.node.name}: ${failedOperationText(failure.entry)}`,
  );
}
