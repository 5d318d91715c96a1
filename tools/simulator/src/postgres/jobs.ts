/**
 * Models the agent's background scripts, which start, rewind, copy and restore a server. The script's text selects the
 * stages and their values. A signal or a power cut can end the job between any two stages.
 */
import { drawFrom, type Range } from '@holdfast/world';
import { copyData, DATA, lastRecord, STRAY_FILE } from './data.ts';
import { type PostgresNode, Server } from './server.ts';
import { AGENT_FILE, alterSystem, readSettings, type Settings } from './settings.ts';
import { connectTo } from './streams.ts';

/** A stage returns `wait` to be repeated, or the last line of the script's output if it fails. */
type Stage = (job: Job) => string | undefined;
type Job = { readonly node: PostgresNode; readonly script: string; source?: Server | undefined };

const QUICK: Range = [5, 150];
const SLOW: Range = [150, 6000];
const REPLACED_SETTINGS = [
  ...['primary_conninfo', 'primary_slot_name', 'synchronous_standby_names'],
  'wal_receiver_status_interval',
];
const NO_PRIMARY = 'connection to the primary failed';

/** Returns the job's PID. */
export function launchJob(node: PostgresNode, words: readonly string[]): number {
  const [script = '', log = '', end = ''] = words.slice(-3);
  const onSignal = (): void => void node.processes.delete(pid);
  const pid: number = node.spawn({ name: 'sh', words: ['sh'], onSignal });
  const job = { node, script };
  const proceed = ([stage, ...rest]: readonly Stage[]): void => {
    node.host.later(drawFrom(node.random, stage === replaceData ? SLOW : QUICK), () => {
      if (!node.processes.has(pid)) return;
      const outcome = node.canWrite() ? stage?.(job) : diskOutcome(node);
      if (stage !== undefined && (outcome ?? 'wait') === 'wait') {
        proceed(outcome === undefined ? rest : [stage, ...rest]);
        return;
      }
      node.files.set(log, outcome ?? '').set(end, outcome === undefined ? '0' : '1');
      onSignal();
    });
  };
  proceed(stagesOf(script));
  return pid;
}

function diskOutcome({ disk }: PostgresNode): string {
  return disk === 'hung' ? 'wait' : 'the disk does not accept writes';
}

function stagesOf(script: string): readonly Stage[] {
  const rejoining = [saveData, markIncomplete, replaceData, completeData];
  return [
    ...(script.includes('keep_files()') ? rejoining : []),
    ...[prepare, start],
    ...(script.includes('recovery.signal.new') ? [finishRestore, awaitExit] : [awaitStart]),
  ];
}

function find({ script }: Job, pattern: RegExp): string | undefined {
  return pattern.exec(script)?.[1];
}

function saveData(job: Job): undefined {
  const { data, saved, host } = job.node;
  const name = find(job, /^mkdir -p \S+\.saved\/(?!database-unknown)(\S+)$/m);
  if (name === undefined || data === undefined) return;
  host.log(`the data is saved in ${name}`);
  saved.set(saved.has(name) ? `${name}-${saved.size}` : name, copyData(data));
}

function markIncomplete(job: Job): string | undefined {
  const { node } = job;
  job.source = connectTo(node, find(job, /^source=(.*)$/m) ?? '');
  if (job.source === undefined) return NO_PRIMARY;
  job.source.checkpoint();
  // A new copy leaves the old data in place until it is complete.
  if (job.script.includes('/pg_rewind"')) node.files.set(`${DATA}.incomplete`, 'marked');
  return undefined;
}

function replaceData(job: Job): string | undefined {
  const { node, source, script } = job;
  if (source === undefined || connectTo(node, find(job, /^source=(.*)$/m) ?? '') !== source)
    return NO_PRIMARY;
  const isRewind = script.includes('/pg_rewind"');
  node.files.set(`${DATA}.incomplete`, 'marked');
  // pg_rewind does nothing if both servers are on the same timeline.
  if (isRewind && node.data && lastRecord(node.data).timeline === lastRecord(source.data).timeline)
    return undefined;
  node.site.onOverwrite(node, source.data);
  if (node.files.has(STRAY_FILE))
    node.site.world.report('writes-discarded', `${node.host.name} replaces unknown files`);
  node.host.log(`the data is ${isRewind ? 'rewound to' : 'copied from'} ${source.node.host.name}`);
  const label = isRewind ? 'BACKUP METHOD: pg_rewind\n' : 'LABEL: holdfast\n';
  node.install(copyData(source.data), { backup_label: label });
  return undefined;
}

function completeData(job: Job): undefined {
  const { files } = job.node;
  const replacement = find(job, /^echo (\w+) >\S+holdfast-replaced$/m);
  if (replacement !== undefined) files.set(`${DATA}.holdfast-replaced`, `${replacement}\n`);
  files.set(`${DATA}/standby.signal`, '');
  files.delete(`${DATA}.incomplete`);
}

/** Writes the agent's settings and the signal files, and removes the marks that the script names. */
function prepare(job: Job): undefined {
  const { node, script } = job;
  const { files } = node;
  const quoted = find(job, /^printf '%s\\n' ('include.*) >"\$own\.new"$/m) ?? '';
  const own = quoted
    .slice(1, -1)
    .split("' '")
    .join('\n')
    .replaceAll(String.raw`'\''`, "'");
  const kept = (files.get(AGENT_FILE) ?? '')
    .split('\n')
    .filter((line) => ![...REPLACED_SETTINGS, 'include'].some((name) => line.startsWith(name)));
  const slot = find(job, /^echo "(primary_slot_name = '\w*')"/m);
  files.set(AGENT_FILE, [own, ...kept, slot].join('\n'));
  const followed = find(job, /^printf %s (\S+) >"\$followed\.new"$/m);
  if (followed !== undefined) files.set(`${DATA}.holdfast-followed`, followed);
  resetAlteredSettings(node);
  for (const [, paths = ''] of script.matchAll(/^rm -f (\/srv\/.*)$/gm))
    for (const path of paths.split(' ')) files.delete(path);
  const kind = /touch "\$data"\/(\w+)\.signal\.new/.exec(
    script.slice(script.lastIndexOf('\ncd /\n')),
  );
  if (kind !== null) files.set(`${DATA}/${kind[1] ?? ''}.signal`, '');
  if (kind?.[1] !== 'standby' && script.includes('rm -f "$data/standby.signal"'))
    files.delete(`${DATA}/standby.signal`);
}

/** A slot of the administrator is kept. */
function resetAlteredSettings(node: PostgresNode): void {
  const keepsSlot = /^(?!holdfast_)./.test(readSettings(node, {})['primary_slot_name'] ?? '');
  for (const name of REPLACED_SETTINGS)
    if (name !== 'primary_slot_name' || !keepsSlot) alterSystem(node, name);
}

function start({ node, script }: Job): string | undefined {
  const { data } = node;
  if (node.server !== undefined) return undefined;
  if (data === undefined || node.isMisconfigured || isLocked(node))
    return 'the server did not start';
  const needed = lastRecord(data).connections;
  const isRaised = needed > node.maxConnections && node.has('standby.signal');
  const options = optionsOf(node, script);
  if (options['restore_command'] === '') node.removeFiles(`${DATA}/pg_wal/`);
  new Server(node, data, { ...options, ...(isRaised && { max_connections: String(needed) }) });
  return undefined;
}

/** A server refuses to start while a backend of the last one runs, or while postmaster.pid may name a process. */
function isLocked(node: PostgresNode): boolean {
  const text = node.files.get(`${DATA}/postmaster.pid`);
  const isNamed = text === '' || node.processes.has(Number.parseInt(text ?? ''));
  return isNamed || node.ownProcesses().some(({ name }) => name === 'postgres');
}

function optionsOf({ site }: PostgresNode, script: string): Settings {
  const lines = script.match(/^options=.*$/gm)?.join(' ') ?? '';
  const pairs = [...lines.matchAll(/-c (\w+)=([^\s'"]*)/g)].map(
    ([, name = '', value = '']) => [name, value.replace('$commit', 'on')] as const,
  );
  const usesArchive = site.design.hasArchive === true && script.includes('setting restore_command');
  return Object.fromEntries(pairs.filter(([name]) => !usesArchive || name !== 'restore_command'));
}

/** The script waits for a second at most. */
function awaitStart({ node }: Job): string | undefined {
  return node.server?.status === 'starting' && node.random.chance(9, 10) ? 'wait' : undefined;
}

function finishRestore({ node: { server } }: Job): string | undefined {
  if (server === undefined) return 'the recovery has failed';
  server.promote();
  if (server.isStandby) return 'wait';
  server.node.processes.get(server.pid)?.onSignal('SIGINT');
  return undefined;
}

function awaitExit({ node }: Job): string | undefined {
  return node.server === undefined ? undefined : 'wait';
}
