/** Lists the differences between Holdfast and Pacemaker that affect this configuration. */
import {
  clusterOption,
  type Configuration,
  describeCibFault,
  everyResource,
  metaAttributesOf,
  metaOption,
  readConfiguration,
} from '@holdfast/cib';
import { type CorosyncConf, describeConfFault } from '@holdfast/corosync-conf';
import {
  cibFaultsWithArbitrator,
  supportsFenceStatus,
  verifyCibWithFencing,
} from '@holdfast/fencing';
import type { PacemakerCluster } from './pacemaker-files.ts';

type Concern = {
  readonly concerns: (configuration: Configuration, conf: CorosyncConf) => boolean;
  readonly what: string;
};

/** Entries of docs/reference/compatibility.md that `crm verify` does not report. */
const DIFFERENCES: readonly Concern[] = [
  {
    concerns: (configuration) =>
      fenceAgentsOf(configuration).length > 0 &&
      clusterOption(configuration, 'stonith-enabled') &&
      clusterOption(configuration, 'stonith-action') === 'reboot',
    what: "a lost node is powered off, confirmed off, and powered on again; the device's reboot action is not used",
  },
  {
    concerns: (configuration) =>
      fenceAgentsOf(configuration).some((agent) => !supportsFenceStatus({ agent })),
    what: 'a fence agent that cannot report the power state cannot confirm that a node is off, unless pcmk_trust_exit_code=true is set',
  },
  {
    concerns: (configuration) => fenceAgentsOf(configuration).includes('external/sbd'),
    what: "Holdfast's fence-sbd runs in place of the cluster-glue plugin external/sbd, with the same parameters; no package is needed",
  },
  {
    concerns: (configuration) =>
      [...everyResource(configuration.resources)].some((each) =>
        metaOption(metaAttributesOf(configuration, each), 'allow-migrate'),
      ),
    what: 'resources that a migrating resource depends on are stopped after the migration, not in parallel with it',
  },
  {
    concerns: (_, { quorum }) => quorum.lastManStanding || quorum.autoTieBreaker,
    what: 'all members count votes identically and switch to a new count at the same time; with last_man_standing or auto_tie_breaker, Corosync nodes may disagree for a while',
  },
];

const ENCRYPTION_ADDED =
  'secauth: on is added to corosync.conf, because this host has a key and Corosync 2 encrypts by default; every node needs the same key';

function fenceAgentsOf({ resources }: Configuration): readonly string[] {
  return [...everyResource(resources)].flatMap((each) =>
    each.kind === 'primitive' && each.agent.class === 'stonith' ? [each.agent.type] : [],
  );
}

/** Returns one message per difference, covering corosync.conf, the CIB, the units and behavior. */
export function pacemakerDifferences({
  conf,
  cib,
  isEncryptionAdded,
  unitSettings,
}: PacemakerCluster): readonly string[] {
  const { configuration } = readConfiguration(cib);
  return [
    ...(isEncryptionAdded ? [ENCRYPTION_ADDED] : []),
    ...conf.warnings.map(describeConfFault),
    ...cibFaultsWithArbitrator(verifyCibWithFencing(cib), conf.quorum.device !== undefined).map(
      describeCibFault,
    ),
    ...unitSettings.notes,
    ...mismatchedNodes(configuration, conf),
    ...DIFFERENCES.filter(({ concerns }) => concerns(configuration, conf)).map(({ what }) => what),
  ];
}

/** Returns a message for each CIB node that is missing from corosync.conf or has a different name there. */
function mismatchedNodes({ nodes }: Configuration, conf: CorosyncConf): readonly string[] {
  const members = nodes.filter(({ kind }) => kind === 'member');
  const inConf = new Map(conf.nodes.map(({ id, name }) => [String(id), name]));
  const left = members
    .filter(({ id }) => !inConf.has(id))
    .map(
      ({ name }) =>
        `${name} is in the CIB but not in corosync.conf, so it is no longer part of the cluster`,
    );
  const renamed = members.flatMap(({ id, name }) => {
    const now = inConf.get(id);
    if (now === undefined || now === name) return [];
    return [`the node with id ${id} is ${name} in the CIB and ${now} in corosync.conf`];
  });
  return [...left, ...renamed];
}
