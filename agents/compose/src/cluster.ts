/**
 * Queries the resource's current settings. An operation does not carry them, and a recurring monitor keeps running if
 * they change. The queries are made only if a container needs attention.
 */
import { readXmlTags } from '@holdfast/agent/xml';
import { type Operation, runCommand, within } from './operation.ts';

const QUERY_MS = 10_000;

/** Returns false in maintenance mode, for an unmanaged resource, and if the cluster does not respond. */
export async function isManaged(operation: Operation): Promise<boolean> {
  const { resource, log } = operation.context;
  const command = ['crm_mon', '--output-as=xml', `--resource=${resource}`];
  const output = await runCommand(within(operation, QUERY_MS), command);
  if (!output.ok)
    log('warning', `no container is restarted, because crm_mon failed: ${output.fault}`);
  return (
    output.ok &&
    readXmlTags(output.value, 'resource').every(
      ({ attributes }) => attributes['managed'] !== 'false',
    )
  );
}

/** Includes a check that the resource inherits. */
export async function hasServiceCheck(operation: Operation): Promise<boolean> {
  const { resource } = operation.context;
  const command = [
    'crm_resource',
    `--resource=${resource}`,
    '--meta',
    '--get-parameter=service-check',
  ];
  const output = await runCommand(within(operation, QUERY_MS), command);
  return output.ok && output.value.trim() !== '';
}
