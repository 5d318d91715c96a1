/** The commands with which programs test their configuration. */
import { basename } from 'node:path';
import { shellLine } from '@holdfast/base';

/** A request names the program instead of a command, so that it can run only the commands in this file. */
export type SyntaxTest = { readonly program: string; readonly configuration?: string | undefined };

type Tester = {
  /** The names of the program's executables, units and agents. */
  readonly names: readonly string[];
  /** The option with which the program is given its configuration. */
  readonly option: string;
  readonly command: (path: string | undefined) => readonly string[];
};

const option = (name: string, path?: string): readonly string[] => (path ? [name, path] : []);

const kea = (program: string): Tester => ({
  names: [program],
  option: '-c',
  command: (path) => [program, '-t', path ?? `/etc/kea/${program}.conf`],
});

const TESTERS: readonly Tester[] = [
  { names: ['nginx'], option: '-c', command: (path) => ['nginx', '-t', ...option('-c', path)] },
  {
    names: ['apachectl', 'apache2ctl', 'apache2', 'apache'],
    option: '-f',
    command: (path) => ['apachectl', ...(path ? ['-t', '-f', path] : ['configtest'])],
  },
  { names: ['httpd'], option: '-f', command: (path) => ['httpd', '-t', ...option('-f', path)] },
  {
    names: ['haproxy'],
    option: '-f',
    command: (path) => ['haproxy', '-c', '-f', path ?? '/etc/haproxy/haproxy.cfg'],
  },
  {
    names: ['unbound'],
    option: '-c',
    command: (path) => ['unbound-checkconf', ...(path ? [path] : [])],
  },
  {
    names: ['named'],
    option: '-c',
    command: (path) => ['named-checkconf', ...(path ? [path] : [])],
  },
  // `postfix check` would create the queue's directories on the standby.
  {
    names: ['postfix'],
    option: '-c',
    command: (path) => ['postconf', ...option('-c', path), '-n'],
  },
  { names: ['smbd'], option: '-s', command: (path) => ['testparm', '-s', ...(path ? [path] : [])] },
  kea('kea-dhcp4'),
  kea('kea-dhcp6'),
];

/** `agent` is a unit or an agent's type, and `words` its command line. */
export function findSyntaxTest(
  agent: string,
  words: readonly string[],
  configuration?: string,
): SyntaxTest | undefined {
  const names = [basename(words[0] ?? ''), agent.replace(/[@.].*/, '')];
  const [tester] = names.flatMap((name) => TESTERS.filter((each) => each.names.includes(name)));
  if (tester === undefined) return undefined;
  const path = words.find((_, at) => words[at - 1] === tester.option) ?? configuration;
  // A variable usually stands for the default.
  const isPlain = path !== undefined && /^\/[^$]*$/.test(path);
  return { program: tester.names[0] ?? '', configuration: isPlain ? path : undefined };
}

export function syntaxTestLine({ program, configuration }: SyntaxTest): string | undefined {
  const tester = TESTERS.find(({ names }) => names.includes(program));
  return tester && shellLine(...tester.command(configuration));
}
