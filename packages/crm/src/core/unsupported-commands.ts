/** Suggests alternatives for crmsh commands that this shell does not have. */

/** Keyed by command name, prefixed with the level if other levels may have a command of that name. */
const INSTEAD: ReadonlyMap<string, string> = new Map([
  ['cibstatus', 'use "crm simulate" with --node-fail NODE, --op-fail, --quorum or similar options'],
  ['script run', 'use "crm setup service" or "crm setup postgres"'],
  ['script show', 'run a recipe of "crm setup" with --dry-run'],
  ['script verify', 'run a recipe of "crm setup" with --dry-run'],
  ['template', 'use "rsc_template" and a plain file with "crm configure load update FILE"'],
  ['assist', 'use "rsc_template" for settings shared by several resources'],
  ['sbd', 'prepare the disks with "holdfast sbd", then specify them in "crm cluster init"'],
  ['history exclude', 'filter with "resource", "node" or "events NODE"'],
  ['history detail', 'use "show" for all details of a decision'],
  ['history setnodes', 'use "events NODE …" to select nodes'],
  [
    'history source',
    'the history always comes from the live cluster; use "crm report" to archive it',
  ],
  ['history refresh', 'each command already fetches current data from the nodes'],
  [
    'history session',
    'use "limit" to set the time range for this session, and "crm report" to save the history',
  ],
  ['history diff', 'use "crm configure diff VERSION VERSION"'],
  ['history wdiff', 'use "crm configure diff VERSION VERSION"'],
  [
    'history graph',
    'use "show DECISION --save-input FILE", then "crm simulate --xml-file FILE --save-dot FILE"',
  ],
  ...['geo_init', 'geo_join', 'geo_init_arbitrator'].map(
    (name) =>
      [
        `cluster ${name}`,
        'write booth.conf as docs/operate/racks-and-sites.md#failing-over-between-sites-with-tickets describes',
      ] as const,
  ),
  ['cluster crash_test', 'use "crm fence drill NODE --really" to fence a node'],
  [
    'configure rsctest',
    'use "crm ra validate AGENT NAME=VALUE …" to check parameters, or "crm maintenance action RESOURCE start" to call the agent directly',
  ],
]);

/** Returns a message that suggests an alternative, or undefined if the word is not a known crmsh command. */
export function insteadOfCrmshWord(level: string, word: string): string | undefined {
  const instead = INSTEAD.get(`${level} ${word}`) ?? INSTEAD.get(word);
  return instead === undefined
    ? undefined
    : `the crmsh command "${word}" is not supported: ${instead}`;
}
