/** Finds floating addresses that run on another node than the programs that they belong to. */
import type { ColocationConstraint } from '@holdfast/cib';
import type { Finding } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  floatingAddresses,
  isProgram,
  primitivesOf,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';
import { newFinding } from '../finding.ts';

/** An order alone, or a colocation without a role, lets an address run beside no program or an unpromoted one. */
export function misplacedAddressFindings(found: Cluster): readonly Finding[] {
  const alone = floatingAddresses(found.resources).filter(
    (address) => address.active.length > 0 && !primitivesOf(topAncestorOf(address)).some(isProgram),
  );
  const tiedTo = alone.length === 0 ? () => [] : tiedResources(found);
  return alone.flatMap((address) => {
    const serving = tiedTo(address).flatMap(primitivesOf).filter(isServing);
    const [program] = serving;
    const isBeside = ({ active }: ClusterResource): boolean =>
      active.some((node) => address.active.includes(node));
    if (program === undefined || serving.some(isBeside) || isKeptApart(found, address)) return [];
    const { xmlId: own } = topAncestorOf(address);
    const { xmlId: id, isPromotable } = topAncestorOf(program);
    const [node = '', other = ''] = [address, program].map(({ active }) => active[0]?.name);
    const role = isPromotable ? 'promoted' : 'running';
    return newFinding(
      'address-misplaced',
      `${address.xmlId} is on ${node}, but ${id} is ${role} on ${other}, so clients do not reach it there`,
      {
        subject: address.xmlId,
        node,
        fix: `crm configure colocation ${own}-beside-${id} inf: ${own} ${id}${isPromotable ? ':Promoted' : ''}`,
      },
    );
  });
}

function isServing(part: ClusterResource): boolean {
  const isInRole = !topAncestorOf(part).isPromotable || part.role === 'Promoted';
  return isProgram(part) && isInRole && part.active.length > 0;
}

/** Returns true if a colocation asks for another node, as for the address of a read-only replica. */
function isKeptApart({ cib }: Cluster, address: ClusterResource): boolean {
  const ids = [address.xmlId, topAncestorOf(address).xmlId];
  const separates = ({ what, score }: ColocationConstraint): boolean => {
    const sides =
      what.kind === 'sets'
        ? what.sets
        : [
            { resources: [what.dependent], role: what.dependentRole },
            { resources: [what.primary], role: what.primaryRole },
          ];
    return (
      sides.some(({ resources }) => resources.some((id) => ids.includes(id))) &&
      (score < 0 || sides.some(({ role = '' }) => /^(Unpromoted|Slave)$/i.test(role)))
    );
  };
  return cib.configuration.constraints.some(
    (each) => each.kind === 'colocation' && separates(each),
  );
}
