/** Turns the options `--check` and `--ready` into settings of the service's resource. */
import { checkKindOf, parseCheck } from '@holdfast/base';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import { checkServiceAnswer } from './program.ts';

const NONE = 'none';

/** A web server is the only unit whose port can be guessed before it runs. */
const WEB_SERVER = /^(nginx|apache2|httpd|lighttpd|caddy)\.service$/m;

export function serviceCheckQuestions(
  answers: SetupAnswers,
  isUnit: boolean,
): readonly SetupQuestion[] {
  const check = {
    option: 'check',
    text: `Check that shows whether the service works (a port, a command, or a URL such as ${proposedCheck(answers)})`,
    proposal: NONE,
    check: findCheckError,
  };
  const ready = {
    option: 'ready',
    text: 'Readiness check',
    check: (answer: string) =>
      isUnit
        ? 'a unit reports its own state (Type=notify, ExecStartPost=); omit this option'
        : findCheckError(answer),
  };
  return answers['ready'] === undefined ? [check] : [check, ready];
}

/** Returns the parameters of `ocf:holdfast:service`, whose start also waits for the checks. */
export function serviceCheckParameters({
  check = NONE,
  ready = NONE,
}: SetupAnswers): Readonly<Record<string, string>> {
  return {
    ...(check !== NONE && { [`monitor_${checkKindOf(check)}`]: check }),
    ...(ready !== NONE && { [`ready_${checkKindOf(ready)}`]: ready }),
  };
}

export function unitCheckMeta({ check = NONE }: SetupAnswers): Readonly<Record<string, string>> {
  return check === NONE ? {} : { 'service-check': check };
}

/** A guessed check is only proposed, because a wrong one would restart a healthy service. */
export function serviceCheckAdvice(answers: SetupAnswers, resource: string): readonly string[] {
  return (answers['check'] ?? NONE) === NONE
    ? [
        `The service has no check, so the cluster would not notice if it hung. To add one, run crm resource meta ${resource} set service-check ${proposedCheck(answers)}`,
      ]
    : [];
}

function proposedCheck({ address = 'ADDRESS', service = '' }: SetupAnswers): string {
  const host = address.includes(':') ? `[${address}]` : address;
  return `http://${host}${WEB_SERVER.test(service) ? '' : ':PORT'}/`;
}

/** The cluster would report these errors only after the disks have been erased. */
export function findCheckError(answer: string): string | undefined {
  const parsed = parseCheck(answer);
  if (!parsed.ok) return parsed.fault;
  return parsed.value.kind === 'command' ? checkServiceAnswer(answer) : undefined;
}
