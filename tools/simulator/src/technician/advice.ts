/**
 * The technician asks Holdfast for advice, and pastes every suggested command without thinking. No guarantee is waived,
 * so the checks of the data judge the advice.
 */
import { analyze, planAnalysis, readDesign } from '@holdfast/analysis';
import { assert, epochMs } from '@holdfast/base';
import { cibSnapshot } from '@holdfast/controller';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import { schedule } from '@holdfast/scheduler';
import type { Host } from '@holdfast/world';
import { FRONT_SERVICE } from '../checks/joining.ts';
import { corosyncConfText } from '../cluster/corosync-conf.ts';
import { forecastOn } from '../readiness/trial.ts';
import { replicationPort } from '../volume/volume.ts';
import { paste } from './paste.ts';
import type { MoveKinds, Site } from './site.ts';

type Adviser = (site: Site, terminal: Host) => readonly string[];

/** Runs `crm analyze`. To save time, only the power loss of each node is analyzed. */
const analysisCommands: Adviser = ({ stage }, { daemon }) => {
  const conf = parseCorosyncConf(corosyncConfText(stage.cluster), 'corosync.conf');
  assert(conf.ok && daemon !== undefined, 'the terminal has a configuration');
  const design = readDesign({ conf: conf.value, cib: daemon.node.controller.store.root });
  const plan = design.ok ? planAnalysis(design.value) : design;
  if (!plan.ok) return [];
  const rows = plan.value.rows.filter(({ failures }) => failures[0]?.id.startsWith('power:'));
  const steps = analyze({ ...plan.value, rows, restarts: [] });
  for (let step = steps.next(); ; step = steps.next())
    if (step.done === true) return step.value.weakPoints.flatMap(({ fix }) => fix.commands);
};

/** Runs `crm explain` for every resource. `crm status` suggests the same commands. */
const explanationCommands: Adviser = (_, host) => {
  assert(host.daemon !== undefined, 'the terminal has a daemon');
  const cib = cibSnapshot(host.daemon.node.controller);
  const { ledger } = schedule({ cib, now: epochMs(host.wallMs()), explain: true });
  return cib.configuration.resources.flatMap(
    ({ id }) => ledger?.explain(id)?.wayOut?.commands ?? [],
  );
};

const forecastCommands: Adviser = ({ stage }, host) =>
  forecastOn(host, stage.cluster)?.causes.flatMap(({ fix }) => fix ?? []) ?? [];

function follow(adviser: Adviser): (site: Site) => void {
  return (site) => {
    const terminal = site.rest() ? site.terminal() : undefined;
    if (terminal === undefined) return;
    for (const command of new Set(adviser(site, terminal))) paste(site, command);
    site.rest();
  };
}

function replicationPorts({ world }: Site): readonly string[] {
  return world.hosts.map(({ name }) => replicationPort(name));
}

export const ADVICE: MoveKinds = {
  'paste-analyze': follow(analysisCommands),
  'paste-explain': follow(explanationCommands),
  'paste-forecast': follow(forecastCommands),
  'unplug-replication': (site) => {
    site.world.network.partition(replicationPorts(site).map((port) => [port]));
  },
  'plug-replication': (site) => {
    site.world.network.reconnect(replicationPorts(site));
  },
  standby: (site, host) => {
    site.setAttribute(host, 'standby', 'on');
  },
  'clear-service': (site) => {
    paste(site, `crm resource clear ${FRONT_SERVICE}`);
  },
  'ban-service': (site, { name }) => {
    paste(site, `crm resource ban ${FRONT_SERVICE} ${name}`);
  },
};
