/**
 * Lists the public names of a built checkout. Commands, agents and log events are read from the generated reference
 * pages, which test/documents.slow.test.ts compares with the code.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Maps a subject, such as a command or an agent, to its options, parameters or other names. */
export type Names = Readonly<Record<string, readonly string[]>>;
type Entry = readonly [subject: string, names: readonly string[]];

const OPTION = /(?<![\w-])(--?[a-zA-Z][\w-]*)/g;
const CODE = /`([^`]+)`/g;

/** Imports a module by its path below `packages`. */
export function importFrom(checkout: string, path: string): Promise<unknown> {
  return import(pathToFileURL(join(checkout, 'packages', path)).href);
}

/** Returns the distinct values of the pattern's first group. */
export function captures(text: string, pattern: RegExp): readonly string[] {
  return [...new Set([...text.matchAll(pattern)].map(([, name = '']) => name))];
}

/** Returns the subjects and names of `released` that `today` lacks. */
export function lostNames(released: Names, today: Names): readonly string[] {
  return Object.entries(released).flatMap(([subject, names]) => {
    const kept = today[subject];
    if (kept === undefined) return [subject];
    return names.filter((name) => !kept.includes(name)).map((name) => `${subject}: ${name}`);
  });
}

export function mergeNames(entries: readonly Entry[]): Names {
  const merged = new Map<string, readonly string[]>();
  for (const [subject, names] of entries)
    merged.set(subject, [...new Set([...(merged.get(subject) ?? []), ...names])]);
  return Object.fromEntries(merged);
}

function sections(
  text: string,
  marker: string,
): readonly (readonly [title: string, body: string])[] {
  return text
    .split(`\n${marker} `)
    .slice(1)
    .map((body) => [body.slice(0, body.indexOf('\n')), body]);
}

function firstColumn(text: string): readonly string[] {
  return captures(captures(text, /^\| ([^|]+)/gm).join(), CODE);
}

/** Returns each command of a list with its aliases and options. Options without a command belong to `prefix`. */
function listedCommands(prefix: string, text: string): readonly Entry[] {
  return sections(text, '-').map(([usage, body]) => {
    const [command = ''] = captures(usage, /^`(?:holdfastd? |crm )?(\w[\w-]*)?/g);
    const options = captures([usage, ...captures(body, /^ {2}\\?(-[^:\n]*):/gm)].join(' '), OPTION);
    const aliases = captures(body, /Aliases: (.*)\./g).flatMap((list) =>
      list.replaceAll('\\', '').split(', '),
    );
    return [`${prefix} ${command}`.trim(), [...aliases, ...options]];
  });
}

function commands(page: string): readonly Entry[] {
  return sections(page, '##').flatMap(([program, text]) =>
    sections(text, '###').flatMap(([, part]) => [
      ...listedCommands(program, part.split('\n#### ')[0] ?? ''),
      ...sections(part, '####').flatMap(([title, body]): readonly Entry[] => {
        const [level = '', ...aliases] = title.split(', ');
        const prefix = /^[a-z]/.test(level) ? `${program} ${level}` : program;
        return [[prefix, aliases], ...listedCommands(prefix, body)];
      }),
    ]),
  );
}

/** Returns the names that are literals in the source, because a scrape shows only the metrics whose devices and conditions are present. */
function metricNames(checkout: string): readonly string[] {
  const directory = join(checkout, 'packages/metrics/src');
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const source = files.map((name) => readFileSync(join(directory, name), 'utf8')).join('');
  return captures(source, /'((?:holdfast|ha_cluster)_\w+[a-z])'/g);
}

/** The parameters that all fence agents share have their own section. */
function agents(page: string): readonly Entry[] {
  const all = sections(page, '##');
  const [, common = ''] = all.find(([title]) => title === 'Parameters of all fence agents') ?? [];
  return all
    .filter(([title]) => title.includes(':'))
    .map(([agent, body]) => [
      agent,
      [...firstColumn(agent.startsWith('stonith:') ? common : ''), ...firstColumn(body)],
    ]);
}

export async function publicNames(checkout: string): Promise<Names> {
  const page = (name: string): string =>
    readFileSync(join(checkout, `docs/reference/${name}.md`), 'utf8');
  const exported = async (name: string): Promise<Entry> => [
    `@holdfast/${name}`,
    Object.keys((await importFrom(checkout, `${name}/dist/index.js`)) as object),
  ];
  const dashboard = (await importFrom(checkout, 'web/dist/dashboard/routes.js')) as {
    readonly SESSION_ROUTES: ReadonlyMap<string, unknown>;
  };
  return mergeNames([
    ...commands(page('commands')),
    ...agents(page('agents')),
    ...(await Promise.all(['client', 'agent'].map(exported))),
    [
      'Pacemaker-compatible commands',
      readdirSync(join(checkout, 'libexec')).filter((name) =>
        /^(crm_|crmadmin|cib|attrd|stonith|corosync|iso8601)/.test(name),
      ),
    ],
    ['options', firstColumn(page('options'))],
    ['log events', firstColumn(page('log-events'))],
    ['metrics', metricNames(checkout)],
    ['dashboard routes', [...dashboard.SESSION_ROUTES.keys()]],
  ]);
}
