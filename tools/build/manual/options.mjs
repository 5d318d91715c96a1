// Generates the reference of configuration options from the tables that validate them.
import * as cib from '../../../packages/cib/dist/options/table.js';
import { COROSYNC_CONF_SCHEMA } from '../../../packages/corosync-conf/dist/schema.js';
import { FENCING_PARAMETERS } from '../../../packages/fencing/dist/parameters.js';
import { code, escape, page, table } from './markdown.mjs';

const OPTION_TABLES = [
  ['Cluster properties', '`crm configure property NAME=VALUE`', cib.CLUSTER_PROPERTIES],
  ['Resource meta-attributes', '`meta NAME=VALUE` or `rsc_defaults`', cib.META_ATTRIBUTES],
  ['Operation attributes', '`op ACTION NAME=VALUE` or `op_defaults`', cib.OP_ATTRIBUTES],
  ['Node attributes', '`crm node attribute NODE set NAME VALUE`', cib.NODE_ATTRIBUTES],
  ['Alert meta-attributes', '`meta NAME=VALUE` in an alert', cib.ALERT_ATTRIBUTES],
  ['Fence device parameters', '`params NAME=VALUE` on any fence device', FENCING_PARAMETERS],
];

export function optionsPage() {
  return page([
    '# Configuration options',
    'Holdfast accepts every option on this page. `crm verify` warns about those that belong to a [missing feature](../roadmap.md). The parameters of individual agents are listed under [agents](agents.md).',
    ...OPTION_TABLES.flatMap(([title, how, options]) => [
      `## ${title}`,
      `Set these with ${how}.`,
      table(['name', 'type', 'default', 'description'], options.map(optionRow)),
    ]),
    '## corosync.conf',
    'The following keys take effect, with the meaning that corosync.conf(5), votequorum(5) and corosync-qdevice(8) give them; see also [quorum](../operate/quorum.md). The exceptions are `send_join`, `token_warning`, `miss_count_const`, `seqno_unchanged_const`, `knet_ping_precision`, `crypto_model` and the `logging` section, which are validated but have no effect. Other Corosync keys are accepted, and `crm corosync verify` reports that they have no effect.',
    table(['key', 'values'], keyRows(COROSYNC_CONF_SCHEMA, '')),
  ]);
}

/** @param {{ name: string, aliases?: readonly string[], type: string | readonly string[], fallback: string, meaning: string }} option */
function optionRow({ name, aliases = [], type, fallback, meaning }) {
  const values = typeof type === 'string' ? type : type.map(code).join(', ');
  return [[name, ...aliases].map(code).join(', '), values, code(fallback), escape(meaning)];
}

/**
 * @param {import('../../../packages/corosync-conf/src/schema.ts').CorosyncSectionRule} section
 * @param {string} path
 * @returns {string[][]}
 */
function keyRows({ keys, sections, keyPrefix, unused }, path) {
  if (unused !== undefined) return [];
  const rows = Object.entries(keys)
    .filter(([, rule]) => rule.unused === undefined)
    .map(([name, { type }]) => [
      code(path + name),
      type.kind === 'word' ? type.words.map(code).join(', ') : type.kind,
    ]);
  if (keyPrefix !== undefined) rows.push([code(`${path}${keyPrefix}NAME`), 'text']);
  const nested = Object.entries(sections).flatMap(([name, rule]) =>
    keyRows(rule, `${path}${name}.`),
  );
  return [...rows, ...nested];
}
