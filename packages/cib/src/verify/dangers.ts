/** Finds settings that are valid but can lose or expose data. */
import { formatAgentName } from '@holdfast/base';
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import type { Configuration, NvPair, Primitive, Resource } from '../model/model.ts';
import { clusterOption, operationOptionValue } from '../options/typed-options.ts';
import { verifyPartOnce } from './once.ts';

export function verifyDangerousSettings(configuration: Configuration): readonly CibFault[] {
  const primitives = [...everyResource(configuration.resources)].filter(
    (each) => each.kind === 'primitive',
  );
  return [
    ...checkQuorumPolicy(configuration),
    ...primitives.flatMap((each) => checkStops(each)),
    ...configuration.resources.flatMap((top) => checkKineListeners(top)),
  ];
}

/**
 * The agent cannot choose a safer default, because it cannot tell a new resource from one whose clients already use the
 * TCP port. An error prevents only the change that introduces it.
 */
const checkKineListeners = verifyPartOnce((top: Resource): readonly CibFault[] => {
  const tree = [...everyResource([top])];
  const parents = tree.filter(({ kind }) => kind !== 'primitive').reverse();
  return tree.flatMap((each) => {
    if (each.kind !== 'primitive' || formatAgentName(each.agent) !== 'ocf:holdfast:kine') return [];
    const sets = [each, ...parents].flatMap(({ instance }) => instance);
    const isChosen = sets.some(({ pairs }) => pairs.some(choosesKineListener));
    if (isChosen) return [];
    const what = `on Kine's default address, every local user can read and change all Kubernetes data; set listen_address=unix:///run/kine.sock and point the API servers to it, or set cert_file, key_file and client_ca_file; to accept this, set listen_address=127.0.0.1:2379`;
    return { severity: 'error', element: each.id, attribute: 'listen_address', value: '', what };
  });
});

function choosesKineListener({ name, value }: NvPair): boolean {
  return name === 'options'
    ? /-(listen-address|trusted-ca-file)\b/.test(value)
    : name === 'listen_address' || name === 'client_ca_file';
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
