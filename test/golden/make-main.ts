/**
 * Regenerates the golden cases. Runs every cluster through its steps with the installed `crm_simulate`, and checks
 * every file in corosync-files.ts with the installed `corosync -t`.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { emptyCib, formatXml, parseXml, type XmlElement } from '@holdfast/cib';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { parseCrmObject, putCrmObject, splitCommandLine } from '@holdfast/crm-language';
import type { Cluster, Step } from './cluster.ts';
import { CLUSTERS } from './clusters.ts';
import { COROSYNC_FILES } from './corosync-files.ts';

/** Time of the first scheduler run. Each further run is one minute later. */
const START_SECONDS = 1_700_000_000;
const STEP_SECONDS = 60;
const KINDS = ['xml', 'dot', 'scores', 'summary'] as const;

type Kind = (typeof KINDS)[number];

function save(kind: Kind, name: string, text: string): void {
  writeFileSync(join(GOLDEN, 'scheduler', kind, `${name}.${kind}`), text);
}

function crmSimulate(folder: string, ...args: readonly string[]): string {
  const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC', CIB_shadow_dir: folder };
  return execFileSync('crm_simulate', args, { env, encoding: 'utf8' });
}

function parsed(text: string): XmlElement {
  const read = parseXml(text);
  if (!read.ok) throw new Error(read.fault.what);
  return read.value;
}

function entered(cib: XmlElement, lines: readonly string[]): XmlElement {
  let result = cib;
  for (const line of lines) {
    const words = splitCommandLine(line);
    const object = words.ok ? parseCrmObject(words.value) : words;
    const put = object.ok ? putCrmObject(result, object.value) : object;
    if (!put.ok) throw new Error(`${line}: ${JSON.stringify(put.fault)}`);
    result = put.value;
  }
  return result;
}

/**
 * Returns the tree with an additional set of meta attributes. It is inserted before the resource's other sets because
 * the first set takes precedence.
 */
function withMeta(tree: XmlElement, change: string): XmlElement {
  const [, id = '', name = '', value = ''] = /^(\S+) (\S+)=(\S+)$/.exec(change) ?? [];
  const pair = `<nvpair id="${id}-later-${name}" name="${name}" value="${value}"/>`;
  const set = parsed(`<meta_attributes id="${id}-later-${name}-set">${pair}</meta_attributes>`);
  const visit = (each: XmlElement): XmlElement => {
    const children = each.children.map((one) => (one.kind === 'element' ? visit(one) : one));
    const isMeant = each.attributes['id'] === id && /^(primitive|group|clone)$/.test(each.name);
    return { ...each, children: isMeant ? [set, ...children] : children };
  };
  return visit(tree);
}

/**
 * Returns the CIB as a live cluster would have it at `seconds`. Simulated results carry the time at which the
 * simulation ran, so their timestamps are replaced.
 */
function atTime(text: string, seconds: number): string {
  const { attributes, ...rest } = parsed(text);
  const now = String(seconds);
  const fresh = (all: string, name: string, value: string): string =>
    Number(value) > START_SECONDS + 1_000_000 ? `${name}="${now}"` : all;
  return formatXml({ ...rest, attributes: { ...attributes, 'execution-date': now } })
    .replace(/(last-rc-change|last-run|in_ccm|crmd|value)="(\d{10})"/g, fresh)
    .replace(/^ *<lrm_rsc_op [^>]*operation="cancel"[^>]*\/>\n/gm, '');
}

function decide(cluster: Cluster, folder: string): void {
  const first = entered(emptyCib(), cluster.lines);
  const known = { 'validate-with': 'pacemaker-3.9', crm_feature_set: '3.16.1', 'have-quorum': '1' };
  let text = formatXml({ ...first, attributes: { ...first.attributes, ...known } });
  cluster.steps.forEach((step, index) => {
    const name = `${cluster.name}-${index + 1}-${step.name}`;
    const seconds = START_SECONDS + index * STEP_SECONDS;
    text = decideStep(step, { name, seconds, text, folder });
    process.stdout.write(`${name}\n`);
  });
}

type Question = {
  readonly name: string;
  readonly seconds: number;
  readonly text: string;
  readonly folder: string;
};

/** Saves the scheduler's input and output for one step, and returns the CIB after the transition. */
function decideStep(step: Step, { name, seconds, text, folder }: Question): string {
  const [before, input, after, drawing] = ['before', 'input', 'after', 'dot'].map((file) =>
    join(folder, file),
  ) as [string, string, string, string];
  const changed = (step.meta ?? []).reduce(withMeta, entered(parsed(text), step.lines ?? []));
  writeFileSync(before, atTime(formatXml(changed), seconds));
  crmSimulate(folder, '-x', before, '-R', '-Q', '-I', input, ...(step.events ?? []));
  const asked = atTime(readFileSync(input, 'utf8'), seconds);
  writeFileSync(input, asked);
  save('xml', name, asked);
  save('scores', name, crmSimulate(folder, '-x', input, '-D', drawing, '-sSQ'));
  save('dot', name, readFileSync(drawing, 'utf8'));
  save('summary', name, crmSimulate(folder, '-x', input, '-S'));
  const failing = (step.failing ?? []).flatMap((spec) => ['-F', spec]);
  crmSimulate(folder, '-x', input, '-SQ', '-O', after, ...failing);
  return atTime(readFileSync(after, 'utf8'), seconds);
}

function judgeFiles(folder: string): void {
  const verdicts = COROSYNC_FILES.map(({ id, conf }) => {
    const path = join(folder, 'corosync.conf');
    writeFileSync(path, conf);
    const env = { ...process.env, LC_ALL: 'C', COROSYNC_MAIN_CONFIG_FILE: path };
    const done = spawnSync('corosync', ['-t', '-c', path], { env, encoding: 'utf8' });
    if (done.error !== undefined) throw done.error;
    return { id, conf, rc: done.status };
  });
  writeFileSync(join(GOLDEN, 'corosync.json'), `${JSON.stringify(verdicts, undefined, 1)}\n`);
  process.stdout.write(`${verdicts.length} corosync.conf\n`);
}

const folder = mkdtempSync(join(tmpdir(), 'holdfast-golden-'));
try {
  rmSync(join(GOLDEN, 'scheduler'), { recursive: true, force: true });
  for (const kind of KINDS) mkdirSync(join(GOLDEN, 'scheduler', kind), { recursive: true });
  for (const cluster of CLUSTERS) decide(cluster, folder);
  judgeFiles(folder);
} finally {
  rmSync(folder, { recursive: true });
}
