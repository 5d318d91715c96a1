/** Turns the options `--check` and `--ready` into settings of the service's resource. */
import { isIPv4 } from 'node:net';
import { bracketIpv6, checkKindOf, parseCheck } from '@holdfast/base';
import { splitCommandLine } from '@holdfast/crm-language';
import { probeNode, type RecipeNode } from '../../change/nodes.ts';
import { type AnyAnswers, type Given, NONE, type Question, type Questions } from './answers.ts';

export type CheckAnswers = Given<{ check: string; ready: string }>;

/** Where a check is in the definition of its resource. */
export type CheckPlace<Key> = {
  readonly option: Key;
  readonly set: 'meta' | 'param';
  readonly nameFor: (check: string) => string;
  /** Returns the stored form of the check, if that can differ from the answer. */
  readonly valueFor?: (check: string, answers: AnyAnswers) => string;
};

/** A proposal is derived from these. */
type Checked = Given<{
  address: readonly string[];
  service: readonly string[];
  hotStandby: string;
}>;

export const SERVICE_CHECK: CheckPlace<'check'> = {
  option: 'check',
  set: 'meta',
  nameFor: () => 'service-check',
};

/** A web server is the only unit whose port can be guessed before it runs. */
const WEB_SERVER = /^(nginx|apache2|httpd|lighttpd|caddy)\.service$/;

export function serviceCheckQuestions(
  answers: CheckAnswers & Checked,
  isUnit: boolean,
): Questions<CheckAnswers> {
  const check: Question<CheckAnswers> = {
    option: 'check',
    text: `Check that shows whether the service works (a port, a command, or a URL such as ${proposedCheck(answers)})`,
    proposal: NONE,
    check: findCheckError,
  };
  const ready: Question<CheckAnswers> = {
    option: 'ready',
    text: 'Readiness check',
    check: (answer) =>
      isUnit
        ? 'a unit reports its own state (Type=notify, ExecStartPost=); omit this option'
        : findCheckError(answer),
  };
  return answers.ready === undefined ? [check] : [check, ready];
}

export function checkParameterName(purpose: 'monitor' | 'ready', check: string): string {
  return `${purpose}_${checkKindOf(check)}`;
}

/** Returns the parameter of `ocf:holdfast:service` for which its start waits. */
export function readinessParameters({
  ready = NONE,
}: CheckAnswers): Readonly<Record<string, string>> {
  return ready === NONE ? {} : { [checkParameterName('ready', ready)]: ready };
}

export function unitCheckMeta({ check = NONE }: CheckAnswers): Readonly<Record<string, string>> {
  return check === NONE ? {} : { 'service-check': check };
}

/** A guessed check is only proposed, because a wrong one would restart a healthy service. */
export function serviceCheckAdvice(
  answers: CheckAnswers & Checked,
  resource: string,
): readonly string[] {
  return (answers.check ?? NONE) === NONE
    ? [
        `The service has no check, so the cluster would not recover it if it hung. To add one, run crm resource meta ${resource} set service-check ${proposedCheck(answers)}`,
      ]
    : [];
}

export function proposedCheck({ address = [], service = [], hotStandby }: Checked): string {
  const host = hotStandby === 'yes' ? 'localhost' : bracketIpv6(address[0] ?? 'ADDRESS');
  return `http://${host}${service.some((each) => WEB_SERVER.test(each)) ? '' : ':PORT'}/`;
}

/** A host name without a port is also read as a command. */
export async function findMissingCheckProgram(
  node: RecipeNode,
  { check = NONE }: CheckAnswers,
): Promise<readonly string[]> {
  const parsed = parseCheck(check);
  if (check === NONE || !parsed.ok || parsed.value.kind !== 'command') return [];
  const found = await probeNode(node, 'require "$1"', parsed.value.command.slice(0, 1));
  return found.ok ? [] : [`${found.fault}; --check takes an installed program, HOST:PORT or a URL`];
}

/** The cluster would report these errors only after the disks have been erased. */
export function findCheckError(answer: string): string | undefined {
  const [host = ''] = answer.trim().split(/[\s/#]/);
  if (isIPv4(host))
    return `an address needs a port or a protocol; write ${host}:PORT or http://${host}/PATH`;
  const parsed = parseCheck(answer);
  if (!parsed.ok) return parsed.fault;
  return parsed.value.kind === 'command' ? checkServiceAnswer(answer) : undefined;
}

/** Returns an error if the text is neither a unit nor a command that can be run without a shell. */
export function checkServiceAnswer(service: string): string | undefined {
  const args = splitCommandLine(service);
  if (!args.ok) return args.fault;
  const [program = ''] = args.value;
  if (program === '' || /\p{Cc}/u.test(service)) return 'enter a unit or a command on one line';
  const unquoted = service.replace(/'[^']*'|"(?:[^"\\]|\\.)*"|\\./g, '');
  if (/[|&;<>`$]/.test(unquoted) || /^\w+=/.test(program))
    return "the command is run without a shell; put it into a script, or use sh -c '…'";
  return program.includes('/') && !program.startsWith('/')
    ? 'specify the program with an absolute path'
    : undefined;
}
