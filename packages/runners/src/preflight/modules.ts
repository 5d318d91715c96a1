/** Checks the modules that a Python, Perl or Node.js script imports unconditionally. Each check is a guess. */
import { basename, dirname, join } from 'node:path';
import { expandPattern, listDirectory } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { Launch } from './launch.ts';

export type Script = {
  readonly interpreter: string;
  readonly directory: string;
  readonly text: string;
};

type Language = {
  readonly name: RegExp;
  readonly imports: RegExp;
  readonly variable: string;
  /** Returns the patterns of a module's source files. */
  readonly files: (name: string) => readonly string[];
  readonly directories: (script: Script) => readonly string[];
};

const LANGUAGES: readonly Language[] = [
  {
    name: /^python/,
    imports: /^(?:import|from) ([\w.]+(?:, *[\w.]+)*)/gm,
    variable: 'PYTHONPATH',
    files: (name) =>
      name.startsWith('.') ? [] : ['.py', '/*.py'].map((end) => name.replaceAll('.', '/') + end),
    directories: ({ interpreter }) =>
      [
        ...new Set([
          `${dirname(dirname(interpreter))}/lib`,
          '/usr/lib',
          '/usr/lib64',
          '/usr/local/lib',
        ]),
      ].map((prefix) => `${prefix}/python3*/*-packages`),
  },
  {
    name: /^perl/,
    imports: /^use ([A-Z][\w:]*)/gm,
    variable: 'PERL5LIB',
    files: (name) => [`${name.replaceAll('::', '/')}.pm`],
    directories: () => [
      '/usr/share/perl5',
      '/usr/lib/*-gnu/perl5/*',
      '/usr/local/share/perl/*',
      '/usr/local/lib/*-gnu/perl/*',
      '/usr/local/lib/site_perl',
    ],
  },
  {
    name: /^node/,
    imports:
      /^(?:import|const|let|var|\}) [^'"\n]{0,200}(?:from |require\()['"]((?:@[\w-]+\/|\.\/)?[\w-]+)/gm,
    variable: 'NODE_PATH',
    files: (name) =>
      name.startsWith('./') ? ['.js', '.mjs', '.cjs', '/*.js'].map((end) => name + end) : [],
    directories: ({ directory }) => [
      `${directory}/node_modules`,
      `${dirname(directory)}/node_modules`,
      '/usr/share/nodejs',
    ],
  },
];

const MODULES_MAX = 500;

export async function guessModules(
  inspection: Inspection,
  script: Script,
  { env }: Launch,
): Promise<void> {
  const language = LANGUAGES.find(({ name }) => name.test(basename(script.interpreter)));
  if (language === undefined) return;
  const directories = [script.directory, ...(env[language.variable]?.split(':') ?? [])];
  await recordLocalModules(inspection, language, script.text, directories);
  for (const pattern of language.directories(script))
    directories.push(...(await expandPattern(inspection, pattern)));
  for (const name of importedNames(inspection, language, script.text))
    await inspection.guess(`module ${name}`, async () => {
      const path = name.replace(/\b\..*/, '').replaceAll('::', '/');
      const stem = basename(path);
      for (const directory of directories) {
        const files = await listDirectory(inspection, `${directory}/${dirname(path)}`);
        if (files.some((file) => file === stem || file.startsWith(`${stem}.`))) return;
      }
      inspection.problem(
        'library-missing',
        `module ${name} for ${basename(script.interpreter)} is not installed`,
      );
    });
}

function importedNames(
  inspection: Inspection,
  { imports }: Language,
  text: string,
): readonly string[] {
  const names = [...text.matchAll(imports)].flatMap(([, list = '']) => list.split(/, */));
  return inspection.limited([...new Set(names)], MODULES_MAX, 'imports of a script');
}

/** Records the application's own modules, including those that are imported conditionally or by another module. */
async function recordLocalModules(
  inspection: Inspection,
  language: Language,
  script: string,
  directories: readonly string[],
): Promise<void> {
  const [texts, seen] = [[script], new Set<string>()];
  const visit = async (path: string): Promise<void> => {
    const text = seen.has(path) ? undefined : await inspection.text(path);
    if (text === undefined) return;
    if (seen.size >= MODULES_MAX) {
      inspection.cannotTell(`only the first ${MODULES_MAX} modules of a script are examined`);
      return;
    }
    seen.add(path);
    texts.push(text);
    await inspection.record(path, false);
  };
  for (const text of texts) {
    const patterns = importedNames(inspection, language, text.replace(/^[ \t]+/gm, ''))
      .flatMap(language.files)
      .flatMap((file) => directories.map((directory) => join(directory, file)));
    for (const pattern of patterns)
      for (const path of await expandPattern(inspection, pattern)) await visit(path);
  }
}
