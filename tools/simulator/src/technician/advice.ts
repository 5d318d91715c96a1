/**
 * The technician asks Holdfast for advice, and pastes every suggested command without thinking. No guarantee is waived,
 * so the checks of the data judge the advice. The fix for an outage must also end it.
 */
import { analyze, planAnalysis, readDesign } from '@holdfast/analysis';
import { assert, epochMs } from '@holdfast/base';
import { cibSnapshot } from '@holdfast/controller';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import { cibFileFindings } from '@holdfast/findings/producers';
import { forecastIncidents } from '@holdfast/readiness';
import { schedule } from '@holdfast/scheduler';
import { readClusterStatus } from '@holdfast/status';
import type { Host } from '@holdfast/world';
import { FRONT_SERVICE } from '../checks/joining.ts';
import { corosyncConfText } from '../cluster/corosync-conf.ts';
import { FAILOVER_MS } from '../exercises/bench.ts';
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

/** Returns the commands that `crm status services` offers as the fix for an outage. */
function outageFix(host: Host): readonly string[] {
  assert(host.daemon !== undefined, 'the terminal has a daemon');
  const [cib, nowMs] = [cibSnapshot(host.daemon.node.controller), host.wallMs()];
  const incidents = forecastIncidents({
    ...{ cib, nowMs, findings: cibFileFindings(readClusterStatus(cib, epochMs(nowMs))) },
    cluster: { node: host.name, lost: [], quorumSinceMs: 0 },
    ...{ silent: [], fencing: [], records: [], starting: [], resumesInMs: undefined },
  });
  return incidents
    .filter(({ services }) => services.includes(FRONT_SERVICE))
    .flatMap(({ advice }) => advice.filter(({ label }) => label === 'Fix'))
    .flatMap(({ command }) => command.split('; '));
}

function followFix(site: Site): void {
  const terminal = site.rest() ? site.terminal() : undefined;
  const commands = terminal === undefined ? [] : outageFix(terminal);
  if (commands.length === 0) return;
  for (const command of commands) paste(site, command);
  const isServed = (): boolean =>
    site.world.hosts.some(({ services }) => services.running().includes(FRONT_SERVICE));
  const what = `${FRONT_SERVICE} returns after ${commands.join('; ')}`;
  site.expect(site.waitFor(isServed, FAILOVER_MS), what, 'useless-advice');
}

function replicationPorts({ world }: Site): readonly string[] {
  return world.hosts.map(({ name }) => replicationPort(name));
}

export const ADVICE: MoveKinds = {
  'paste-analyze': follow(analysisCommands),
  'paste-explain': follow(explanationCommands),
  'paste-forecast': follow(forecastCommands),
  'paste-fix': followFix,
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
