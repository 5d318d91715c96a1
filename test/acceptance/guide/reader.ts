/** Types the commands of the guide, and collects every difference from the output that it shows. */
import { errorMessage } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { HOST_WAIT, type SystemdHost, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { print } from '../install/hosts.ts';
import { missingLines, SSH_ANSWERS } from '../install/pages.ts';
import { typeAtTerminal, type TypedAnswer } from '../install/terminal.ts';
import { SCENES } from './scenes.ts';
import { readGuide, type Step, stepsOf } from './transcript.ts';

type Outcome = { readonly code: number | null; readonly screen: string };

const ANSWERS: readonly TypedAnswer[] = [
  [/Addresses .*: $/, ''],
  [/Disk to replicate .*: $/, ''],
  [/SNMP community.*: $/, ''],
  [/BMC password.*: $/, 'secret'],
  [/Password of the role postgres: $/, 'tiger'],
  ...SSH_ANSWERS,
  [/\(y\/n\) $/, 'y'],
];

/** These commands are repeated until the cluster has reached the state that the page shows. */
const QUERIES = new Set(['crm status', 'crm status services', 'crm cluster health']);
const QUERY_INTERVAL_MS = 1000;
/** After a command has failed, the later states may never be reached. */
const WAIT_AFTER_FAILURE_MS = 30_000;

export class GuideReader {
  readonly mismatches: string[] = [];
  readonly #hosts: SystemdHosts;
  #timeoutMs: number = HOST_WAIT.timeoutMs;

  constructor(hosts: SystemdHosts) {
    this.#hosts = hosts;
  }

  /** Follows a page, or one section of it. A comment in the page names one of the `SCENES`. */
  async follow(page: string, heading?: string): Promise<void> {
    for (const part of readGuide(page, heading).split(/^(?=<!-- )/m)) {
      const name = /^<!-- (.*) -->/.exec(part)?.[1];
      if (name !== undefined) {
        const scene = SCENES[name];
        if (scene === undefined) throw new Error(`${page}.md: unknown scene "${name}"`);
        await scene(this.#hosts);
      }
      for (const step of stepsOf(part)) await this.#check(page, step);
    }
  }

  async #check(page: string, step: Step): Promise<void> {
    const host = this.#hosts.host(step.host);
    print(`\nroot@${host.name}:~# ${step.command}`);
    const { code, screen } = await (QUERIES.has(step.command)
      ? this.#query(host, step)
      : runCommand(host, step.command));
    print(screen.trimEnd());
    const problems = missingLines(step.expected, screen).map((line) => `did not print: ${line}`);
    if (code !== 0) {
      problems.push(`exit code ${code ?? 'none'}`);
      this.#timeoutMs = WAIT_AFTER_FAILURE_MS;
    }
    for (const problem of problems) {
      print(`MISMATCH: ${problem}`);
      this.mismatches.push(`${page}.md: ${step.command}: ${problem}`);
    }
  }

  /** Only the output of a query is judged, because its exit code reflects the state of the cluster. */
  async #query(host: SystemdHost, { command, expected }: Step): Promise<Outcome> {
    let screen = '';
    await eventuallyValue(
      `${command} prints the lines of the page`,
      async () => {
        ({ screen } = await runWithoutTerminal(host, command));
        return missingLines(expected, screen);
      },
      (missing) => missing.length === 0,
      { timeoutMs: this.#timeoutMs, intervalMs: QUERY_INTERVAL_MS },
    ).catch((cause: unknown) => {
      print(errorMessage(cause));
    });
    return { code: 0, screen };
  }
}

async function runCommand(host: SystemdHost, command: string): Promise<Outcome> {
  if (command.startsWith('apt '))
    return runWithoutTerminal(host, `apt-get update -qq; ${command} -qy --no-install-recommends`);
  // A rehearsal or a patch can outlast the terminal's time limit.
  if (/^crm cluster (rehearse|patch)/.test(command))
    return runWithoutTerminal(host, `${command} --yes`);
  return typeAtTerminal([...host.enter, 'script', '-qec', command, '/dev/null'], ANSWERS);
}

async function runWithoutTerminal(host: SystemdHost, command: string): Promise<Outcome> {
  const { code, out, err } = await host.run(command);
  return { code, screen: out + err };
}
