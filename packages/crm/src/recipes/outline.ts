/** Describes a setup in the few lines above the question. */
import { listOf } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { NodePair } from '../change/nodes.ts';
import { onOneLine } from './answers.ts';
import { setupName } from './record.ts';

export function outlineSetup(
  recipe: string,
  nodes: NodePair,
  answers: SetupAnswers,
): readonly string[] {
  const { address, with: companion, check = 'none' } = answers;
  const headline = [
    `${setupName(recipe, answers)}: ${applicationOf(recipe, answers)}`,
    address === undefined ? '' : ` at ${address}`,
    companion === undefined ? '' : `, on the node of ${companion}`,
    check === 'none' ? '' : `, checked with ${onOneLine(check)}`,
  ];
  const data = replicatedData(recipe, answers);
  const names = listOf(nodes.map(({ name }) => name));
  return [
    headline.join(''),
    data === undefined
      ? `No files are replicated between ${names}.`
      : `Replicate ${data} between ${names}.`,
  ];
}

function applicationOf(recipe: string, { service, compose, domain }: SetupAnswers): string {
  if (compose !== undefined) return `the Compose project ${compose}`;
  if (domain !== undefined) return `the guest ${domain}`;
  return onOneLine(service ?? (recipe === 'postgres' ? 'PostgreSQL' : 'Kubernetes'));
}

function replicatedData(
  recipe: string,
  { mount, data, disk = 'none' }: SetupAnswers,
): string | undefined {
  if (recipe === 'postgres')
    return data === 'new' ? 'a new database' : `the database of ${data ?? ''}`;
  if (recipe === 'vm') return 'its disks';
  if (recipe === 'kubernetes') return 'its datastore';
  return mount ?? (disk === 'none' ? undefined : 'its data');
}
