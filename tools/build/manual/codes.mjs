// Generates the references of exit codes and log events.
import { LOG_EVENTS } from '../../../packages/base/dist/logging/log-events.js';
import { OCF, ocfExitCodeText } from '../../../packages/base/dist/values/ocf.js';
import { CRM_EXIT_CODES } from '../../../packages/crm/dist/reference/crm-manual.js';
import { HOLDFASTD_EXIT } from '../../../packages/daemon/dist/cli/exit.js';
import { CRM_EXIT, toolExitCodeWords } from '../../../packages/pacemaker-tools/dist/exit-codes.js';
import { code, page, table } from './markdown.mjs';

/** @type {Record<keyof typeof HOLDFASTD_EXIT, string>} */
const DAEMON_MEANINGS = {
  ok: 'success; the node has left the cluster',
  usage: 'invalid options',
  noInput: 'corosync.conf not found',
  noHost: 'no node in corosync.conf matches this host',
  unavailable: 'another daemon is running, or the address or the watchdog is unavailable',
  bug: 'internal error; the log has the details',
  io: 'disk I/O error',
  again: 'the daemon had stayed out of the cluster, and must be started again',
  permission: 'no permission to read or write a file',
  config: 'invalid configuration',
  fenced: 'this node was fenced, and the daemon must stay down',
  panic:
    'this node is fencing itself or was fenced with `fence-reaction=panic`, and the machine must be reset',
  refused: 'a dangerous operation was not confirmed',
  exists: 'the file already exists',
};

const LOG_FIELDS = [
  ['time', 'Milliseconds since 1970.'],
  ['node', 'The node that wrote the record.'],
  ['severity', '`debug`, `info`, `notice`, `warning`, `error` or `critical`.'],
  ['event', 'One of the codes below.'],
  ['fields', 'The facts of some events, such as the `node`, `members` or `operation` concerned.'],
  ['msg', 'The message. Its wording may change between releases.'],
];

/** @param {readonly (readonly [number, string | undefined])[]} codes */
function codeTable(codes) {
  const rows = codes
    .toSorted(([a], [b]) => a - b)
    .map(([number, meaning]) => {
      if (meaning === undefined) throw new Error(`exit code ${number} has no description`);
      return [String(number), meaning];
    });
  return table(['code', 'meaning'], rows);
}

export function exitCodesPage() {
  return page([
    '# Exit codes',
    '## crm',
    codeTable(CRM_EXIT_CODES),
    '## holdfastd and holdfast',
    codeTable(Object.entries(HOLDFASTD_EXIT).map(([name, n]) => [n, DAEMON_MEANINGS[name]])),
    '## Pacemaker-compatible commands',
    codeTable(Object.values(CRM_EXIT).map((number) => [number, toolExitCodeWords(number)])),
    '## Resource agents',
    codeTable(
      Object.values(OCF)
        .filter((number) => number !== OCF.pending)
        .map((number) => [number, ocfExitCodeText(number)]),
    ),
  ]);
}

export function logEventsPage() {
  const named = (rows) => rows.map(([name, text]) => [code(name), text]);
  return page([
    '# Log events',
    'Each line of `/var/log/holdfast/holdfast.log` is a JSON object. Programs should select records by `event` and read `fields`.',
    table(['key', 'value'], named(LOG_FIELDS)),
    ...Object.entries(LOG_EVENTS).flatMap(([topic, events]) => [
      `## ${topic[0].toUpperCase()}${topic.slice(1)}`,
      table(['event', 'meaning'], named(Object.entries(events))),
    ]),
  ]);
}
