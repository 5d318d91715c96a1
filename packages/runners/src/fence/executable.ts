/** Runs an executable fence agent with the environment and input that Pacemaker's fencer gives it. */
import { childElements, firstChild, parseXml } from '@holdfast/cib';
import { agentEnvironment, CLUSTER_ENVIRONMENT } from '../ocf/environment.ts';
import { type ChildEnd, startChild } from '../process/child.ts';
import type { AgentRun, AgentRunnerTools } from '../types.ts';
import { DONE, FAILED, OFF } from './exit-codes.ts';
import { type FenceCommand, fenceExecutableCommand } from './library-script.ts';

const FENCER_ENVIRONMENT = {
  ...CLUSTER_ENVIRONMENT,
  // With this value, the agents of fence-agents disable their own timeouts, so every caller must limit the run.
  PCMK_service: 'pacemaker-fenced',
  PCMK_mcp: 'true',
  // Agents parse the output of other programs.
  LC_ALL: 'C',
};

/** The errors after which shells, interpreters, option parsers and text tools exit with 2. */
const PROGRAM_ERRORS: readonly RegExp[] = [
  /^\s*usage\b|: error: |^(\S*\/)?([ef]?grep|[gm]?awk|sed|jq): (?!warning)/im,
  /syntax error|unexpected (EOF|operator)|bad substitution|parameter (null or )?not set|illegal number/i,
  /(expression|operator) expected|: \d+: (\S+ )?(cannot (open|create)|can't (cd|open|shift))/i,
  /can't open (file|perl script)|^Can't locate |^Traceback |^panic: /im,
  /^(?!.*(ignor|warn)).*(unknown|unrecognized|unsupported|invalid|illegal) (option|argument|action|command)/im,
];

/** Whether the metadata last printed by the agent at each path declares `plug` but not `port`. */
const takesOnlyPlug = new Map<string, boolean>();

type Input = Readonly<Record<string, string>>;

type FenceExecutableRun = {
  readonly path: string;
  readonly command?: FenceCommand;
  readonly given: Input;
  readonly mark: string;
};

export function startFenceExecutable(
  tools: Parameters<typeof agentEnvironment>[0] & Pick<AgentRunnerTools, 'childOptions'>,
  { path, given, mark, command = fenceExecutableCommand(path) }: FenceExecutableRun,
  onEnd: (code: number, output: string, printed: string) => void,
): AgentRun {
  const stdin = Object.entries(withPort(path, given))
    .map(([name, value]) => `${name}=${value.replaceAll('\n', ' ')}\n`)
    .join('');
  const env = { ...agentEnvironment(tools), ...FENCER_ENVIRONMENT };
  return startChild({ ...command, env, options: tools.childOptions, mark, stdin }, (ended) => {
    if (given['action'] === 'metadata') noteParameters(path, ended.stdout);
    onEnd(...processEnd(ended), `${ended.stdout}\n${ended.stderr}`);
  });
}

/** Also passes the plug as `port`, which is the only name that older agents know. Fencing never waits for metadata. */
function withPort(path: string, given: Input): Input {
  const { plug, port = 'dynamic' } = given;
  if (plug === undefined || port !== 'dynamic' || takesOnlyPlug.get(path) === true) return given;
  return { ...given, port: plug };
}

function noteParameters(path: string, metadata: string): void {
  const parsed = parseXml(metadata);
  const parameters = parsed.ok ? firstChild(parsed.value, 'parameters') : undefined;
  if (parameters === undefined) return;
  const names = childElements(parameters, 'parameter').map(({ attributes }) => attributes['name']);
  takesOnlyPlug.set(path, names.includes('plug') && !names.includes('port'));
}

/** Returns whether the output shows that exit code 2 does not mean "off". */
function contradictsOff(stdout: string, stderr: string): boolean {
  const states = [...stdout.matchAll(/^Status: *(on|off|unknown)\b/gim)].map(([, state = '']) =>
    state.toLowerCase(),
  );
  if (states.length > 0) return states.some((state) => state !== 'off');
  const output = `${stdout.slice(-4096)}\n${stderr.slice(-4096)}`;
  return PROGRAM_ERRORS.some((pattern) => pattern.test(output));
}

function processEnd({ how, stdout, stderr }: ChildEnd): [number, string] {
  switch (how.kind) {
    case 'exited':
      if (how.code === OFF && contradictsOff(stdout, stderr))
        return [FAILED, wordsOf(FAILED, stdout, stderr)];
      return [how.code, wordsOf(how.code, stdout, stderr)];
    case 'signalled':
      return [FAILED, `the fence agent was terminated by ${how.signal}`];
    case 'killed':
      return [FAILED, 'the fence agent was killed'];
    case 'not-started':
      return [FAILED, `the fence agent could not be run: ${how.errno}`];
  }
}

/**
 * Selects the relevant output. A result is on stdout, regardless of any warnings on stderr. The reason for a failure
 * is on stderr.
 */
function wordsOf(code: number, stdout: string, stderr: string): string {
  const isAnswer = code === DONE || code === OFF;
  const [first, second] = isAnswer ? [stdout, stderr] : [stderr, stdout];
  return first.trim() === '' ? second : first;
}
