/** Finds settings that are valid but can cause data loss. */
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import type { Configuration, Primitive } from '../model/model.ts';
import { clusterOption, operationOptionValue } from '../options/typed-options.ts';
import { verifyPartOnce } from './once.ts';

export function verifyDangerousSettings(configuration: Configuration): readonly CibFault[] {
  const primitives = [...everyResource(configuration.resources)].filter(
    (each) => each.kind === 'primitive',
  );
  return [...checkQuorumPolicy(configuration), ...primitives.flatMap((each) => checkStops(each))];
}

function atProperty(attribute: string, value: string, what: string): CibFault {
  return { severity: 'warning', element: 'cib-bootstrap-options', attribute, value, what };
}

function checkQuorumPolicy(configuration: Configuration): readonly CibFault[] {
  const policy = clusterOption(configuration, 'no-quorum-policy');
  const members = configuration.nodes.filter(({ kind }) => kind === 'member');
  if (policy !== 'ignore' || members.length < 3) return [];
  const what =
    'with more than two nodes, both partitions of a split cluster would run all resources; use stop';
  return [atProperty('no-quorum-policy', 'ignore', what)];
}

/** Warns about `on-fail=ignore` on a stop, because the resource may still be running after a failed stop. */
const checkStops = verifyPartOnce(({ operations }: Primitive): readonly CibFault[] =>
  operations
    .filter(
      ({ name, options }) =>
        name === 'stop' && operationOptionValue('on-fail', options['on-fail']) === 'ignore',
    )
    .map(({ id }) => ({
      severity: 'warning',
      element: id,
      attribute: 'on-fail',
      value: 'ignore',
      what: 'a failed stop is treated as successful, so the resource can run on two nodes at once',
    })),
);
