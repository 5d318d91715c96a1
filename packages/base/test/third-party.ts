/**
 * Locates test cases that belong to other projects and cannot be distributed with this one. A test is skipped if the
 * variable for its cases is not set, but fails if the variable names a wrong path.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';

type Source = {
  readonly variable: string;
  readonly expected: string;
  /** The location of the cases in a checkout of their project. */
  readonly subdirectory: string;
  readonly hasCases: (path: string) => boolean;
};

const hasFiles = (directory: string, ...files: readonly string[]): boolean =>
  files.every((file) => existsSync(join(directory, file)));

const SOURCES = {
  pacemaker: {
    variable: 'HOLDFAST_PACEMAKER_CASES',
    expected: 'a Pacemaker checkout',
    subdirectory: 'cts/scheduler',
    hasCases: (path) => schedulerCaseNames(path).length > 0,
  },
  crmsh: {
    variable: 'HOLDFAST_CRMSH_CASES',
    expected: 'a crmsh checkout',
    subdirectory: 'test/testcases',
    hasCases: (path) =>
      hasFiles(path, 'edit.exp', 'delete.exp', 'resource.exp') ||
      hasFiles(path, 'sessions.json', 'commands.json'),
  },
  'crmsh-recordings': {
    variable: 'HOLDFAST_CRMSH_RECORDINGS',
    expected: 'a directory with elements.json and recorded.json',
    subdirectory: '',
    hasCases: (path) => hasFiles(path, 'elements.json', 'recorded.json'),
  },
  workloads: {
    variable: 'HOLDFAST_WORKLOAD_CASES',
    expected: 'a directory with Compose projects, libvirt domains and expectations.json',
    subdirectory: '',
    hasCases: (path) => hasFiles(path, 'expectations.json'),
  },
  guide: {
    variable: 'HOLDFAST_DRBD_GUIDE',
    expected: "the Markdown file of Canonical Kubernetes' two-node guide",
    subdirectory: '',
    hasCases: (path) => existsSync(path) && statSync(path).isFile(),
  },
} as const satisfies Readonly<Record<string, Source>>;

export type ThirdPartyCases = keyof typeof SOURCES;

/** Returns the names of the scheduler cases in a directory that have an input and all of its recorded outputs. */
export function schedulerCaseNames(directory: string): readonly string[] {
  if (!hasFiles(directory, 'xml/')) return [];
  const kinds = ['xml', 'dot', 'scores', 'summary'];
  return readdirSync(join(directory, 'xml'))
    .map((file) => file.replace(/\.xml$/, ''))
    .filter((name) => hasFiles(directory, ...kinds.map((kind) => `${kind}/${name}.${kind}`)))
    .sort();
}

/** Describes how to provide the cases, or returns undefined if their variable is set. */
export function unnamedCases(name: ThirdPartyCases): string | undefined {
  const { variable, expected } = SOURCES[name];
  if ((process.env[variable] ?? '') !== '') return undefined;
  return `third-party cases: set ${variable} to ${expected}`;
}

/** Returns the path of the cases, or an error message. */
export function findCases(name: ThirdPartyCases): Result<string, string> {
  const unnamed = unnamedCases(name);
  if (unnamed !== undefined) return fail(`This check needs ${unnamed}.`);
  const { variable, expected, subdirectory, hasCases } = SOURCES[name];
  // npm changes the working directory, and keeps the user's in INIT_CWD.
  const path = resolve(process.env['INIT_CWD'] ?? '', process.env[variable] ?? '');
  const found = [join(path, subdirectory), path].find(hasCases);
  return found === undefined
    ? fail(`${variable}: ${path} contains no cases. Set the variable to ${expected}.`)
    : ok(found);
}

/** Like `findCases`, but throws the error. */
export function casesPath(name: ThirdPartyCases): string {
  const found = findCases(name);
  if (!found.ok) throw new Error(found.fault);
  return found.value;
}

/** Returns true if the cases exist. Otherwise prints the error, for a program that is about to fail. */
export function checkCases(name: ThirdPartyCases): boolean {
  const found = findCases(name);
  if (!found.ok) process.stderr.write(`${found.fault}\n`);
  return found.ok;
}
