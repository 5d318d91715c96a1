/**
 * The changes to a PostgreSQL pair. A model of the cluster stops, starts, promotes and copies the database as the
 * configuration demands. A data directory is a text that names its version and its content.
 */
import { everyElement, firstChild, formatXml, parseXml } from '@holdfast/cib';
import { findResourceElement, nvpairValues } from '@holdfast/crm-language';
import type { Test } from 'tap';
import { fakeDaemon, type FakeDaemon, withStatus } from '../support/fake-daemon.js';
import type { InterruptedChange, ScriptedPair } from '../support/interruption.js';
import { valueOf } from '../support/recipe-facts.js';
import { scriptedHost, type ScriptedHost } from '../support/scripted-host.js';

const [OLD, NEW] = ['/pg/15/main', '/pg/17/main'];
const NAMES = ['haone', 'hatwo'] as const;
const CIB = `<cib have-quorum="1" admin_epoch="0" epoch="7" num_updates="0" validate-with="pacemaker-3.7"><configuration>
  <crm_config/><nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
  <resources><primitive id="pdu" class="stonith" type="fence_dummy"/>
    <clone id="db-clone"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
      <primitive id="db" class="ocf" provider="holdfast" type="postgres"><instance_attributes id="i">
        <nvpair id="i1" name="pgdata" value="${OLD}"/></instance_attributes></primitive></clone></resources>
  <constraints/></configuration><status/></cib>`;

type Model = {
  readonly daemon: FakeDaemon;
  readonly hosts: readonly [ScriptedHost, ScriptedHost];
  /** The node attributes, by `NODE NAME`. */
  readonly attributes: Map<string, string>;
  primary: string;
};

function nodeState({ attributes, primary }: Model, name: string, isRunning: boolean): string {
  const pairs = [...attributes, [`${name} master-db`, '10'] as const]
    .filter(([key]) => key.startsWith(name))
    .map(
      ([key, value], index) =>
        `<nvpair id="${name}${index}" name="${key.split(' ')[1] ?? ''}" value="${value}"/>`,
    );
  const task = name === primary ? 'promote' : 'start';
  const history = `<lrm_resource id="db" class="ocf" provider="holdfast" type="postgres"><lrm_rsc_op id="db_last_0" operation="${task}"
    operation_key="db_${task}_0" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/></lrm_resource>`;
  return `<node_state id="${name === 'haone' ? 1 : 2}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="t${name}"><instance_attributes id="a${name}">${pairs.join('')}</instance_attributes></transient_attributes>
    <lrm id="l${name}"><lrm_resources>${isRunning ? history : ''}</lrm_resources></lrm></node_state>`;
}

function settle(model: Model): void {
  const { daemon, hosts, attributes } = model;
  const resource = findResourceElement(daemon.cib, 'db');
  const isStopped = [...everyElement(daemon.cib)].some(
    (each) => each.attributes['value'] === 'Stopped',
  );
  if (resource !== undefined && !isStopped) {
    const { pgdata = '' } = nvpairValues(resource, 'instance_attributes');
    model.primary =
      NAMES.find((name) => attributes.get(`${name} postgres-db-adopt`) === 'true') ?? model.primary;
    const data = hosts.find(({ name }) => name === model.primary)?.files.get(pgdata) ?? 'lost';
    for (const { name, files } of hosts) {
      files.set(pgdata, data);
      attributes.set(`${name} postgres-db-data`, 'complete').delete(`${name} postgres-db-adopt`);
    }
  }
  const states = NAMES.map((name) => nodeState(model, name, resource !== undefined && !isStopped));
  daemon.cib = withStatus(daemon.cib, `<status>${states.join('')}</status>`);
}

function probe(script: string, [path = '']: readonly string[], files: Map<string, string>): string {
  if (script.includes('getent passwd'))
    return 'home=/pg\ntools=debian\nbin=/usr/lib/postgresql/15/bin\nbin=/usr/lib/postgresql/17/bin';
  if (script.includes('"$1/pg_upgrade"')) return 'version=17.2';
  if (script.includes('copied=yes')) return files.has(path) ? 'copied=yes' : '';
  if (!script.includes('real=$real')) return 'archive_mode=off';
  const [version, content] = files.get(path)?.split(' ') ?? [];
  return `parent=writable\nfree=100\nsize=1\nversion=${version ?? ''}\nused=${content ?? ''}`;
}

function change(script: string, files: Map<string, string>): void {
  if (script.includes(`mv -T ${NEW} `)) files.delete(NEW);
  if (script.includes('/initdb')) files.set(NEW, '17');
  if (script.includes('/pg_upgrade') && !script.includes('--check'))
    files.set(NEW, files.get(OLD)?.replace('15', '17') ?? '');
  if (script.includes('/vacuumdb')) files.set('statistics', 'collected');
  if (script.includes('fetch-backup')) files.set(OLD, '15 backup');
  if (script.includes(`rm -f ${OLD}.pgpass`)) files.delete(`${OLD}.pgpass`);
}

async function databasePair(t: Test): Promise<ScriptedPair> {
  const hostOf = (name: string): ScriptedHost =>
    scriptedHost(name, (script, args, files) => {
      if (script.includes('emit()')) return probe(script, args, files);
      if (script.includes('-j16')) return name === model.primary ? '' : undefined;
      change(script, files);
      return '';
    });
  const daemon = await fakeDaemon(t, valueOf(parseXml(CIB)));
  const hosts = [hostOf('haone'), hostOf('hatwo')] as const;
  const model: Model = { daemon, hosts, attributes: new Map(), primary: 'haone' };
  for (const { files } of hosts) files.set(OLD, '15 orders').set(`${OLD}.pgpass`, 'tiger');
  settle(model);
  return {
    nodes: hosts,
    daemon,
    state: () => [
      model.primary,
      Object.fromEntries(model.attributes),
      hosts.map(({ files }) => Object.fromEntries(files)),
      formatXml(firstChild(daemon.cib, 'configuration') ?? daemon.cib),
    ],
    runCrm: async (words, real) => {
      const [level, verb, node = '', , name = '', value = ''] = words;
      if (level === 'node') model.attributes.set(`${node} ${name}`, value);
      const code = level === 'node' || verb === 'cleanup' ? 0 : await real();
      settle(model);
      return code;
    },
  };
}

export const DATABASE_ROWS: readonly InterruptedChange[] = [
  {
    line: 'postgres restore fetch-backup --accept-data-loss',
    command: 'crm postgres restore COMMAND --resource db',
    repeat: (command) => `${command.replace('COMMAND', 'fetch-backup')} --accept-data-loss`,
    steps: [/stop db-clone/, /hatwo: restore the backup/, /start db-clone/],
    create: databasePair,
  },
  {
    line: 'postgres upgrade 17 --yes',
    command: 'crm postgres upgrade 17 --resource db',
    steps: [
      ...[/haone: prepare/, /hatwo: prepare/, /create an empty database/, /check the database/],
      ...[/stop the database, and upgrade it/, /start db-clone/],
      ...[/haone: create/, /haone: reload/, /hatwo: create/, /hatwo: reload/, /statistics/],
    ],
    create: databasePair,
  },
  {
    line: 'setup remove db --yes',
    command: 'crm setup remove db',
    steps: [
      /stop db-clone/,
      /delete the resources/,
      /delete the cluster's records/,
      /haone: remove/,
      /hatwo: remove/,
    ],
    create: databasePair,
  },
];
