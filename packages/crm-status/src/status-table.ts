/** The arguments and options of `crm status`, taken from crmsh and `crm_mon`. */

/** `verbose` and `quiet` are accepted but have no effect. */
export const STATUS_WORDS = [
  ...(['simple', 'bynode', 'inactive', 'full', 'ops', 'timing', 'failcounts', 'tickets'] as const),
  ...(['noheaders', 'detail', 'brief', 'xml', 'html', 'live', 'verbose', 'quiet'] as const),
  'services',
  'outages',
] as const;

export type StatusWord = (typeof STATUS_WORDS)[number];

export const STATUS_ARGUMENTS = [
  {
    name: 'WHAT',
    kind: STATUS_WORDS,
    isOptional: true,
    isRepeated: true,
    help: 'services: one row for each service, and a verdict; outages: their outages in the last 90 days; simple: one line for monitoring; bynode: group resources by node; inactive: include inactive resources; full: show everything; live: refresh continuously',
  },
] as const;

export const STATUS_OPTIONS = [
  { name: '--one-shot', short: '-1', help: 'show the status once (default)' },
  { name: '--inactive', short: '-r', help: 'show inactive resources' },
  { name: '--group-by-node', short: '-n', help: 'group resources by node' },
  { name: '--failcounts', short: '-f', help: 'show resource fail counts' },
  { name: '--show-node-attributes', short: '-A', help: 'show node attributes' },
  { name: '--neg-locations', short: '-L', help: 'show negative location constraints' },
  { name: '--fence-history', short: '-m', help: 'show the fencing history' },
  { name: '--tickets', short: '-c', help: 'tickets' },
  { name: '--operations', short: '-o', help: 'show the operation history' },
  { name: '--timing-details', short: '-t', help: 'show operations with times and results' },
  { name: '--show-detail', short: '-R', help: 'show node IDs and individual instances' },
  { name: '--brief', short: '-b', help: 'count resources by agent and node' },
  { name: '--hide-headers', short: '-D', help: 'hide the summary' },
  { name: '--simple-status', short: '-s', help: 'print one line, for monitoring' },
  {
    name: '--interval',
    short: '-i',
    value: { name: 'TIME', kind: 'duration' },
    help: 'refresh at this interval (such as 5s) until you press q or Ctrl-C',
  },
  {
    name: '--output-as',
    value: { name: 'FORMAT', kind: ['text', 'xml', 'html', 'json'] },
    help: 'output format; xml matches crm_mon',
  },
  { name: '--json', help: 'print JSON' },
  {
    name: '--columns',
    value: { name: 'COUNT', kind: { from: 20, to: 10_000 } },
    help: 'maximum line width; default: the terminal width',
  },
] as const;
