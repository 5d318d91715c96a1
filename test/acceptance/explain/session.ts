/**
 * Simulates an operator at the terminals of a two-node cluster. Commands and their output are checked and recorded in
 * a transcript.
 */
import assert from 'node:assert/strict';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { typeAtTerminal } from '../install/terminal.ts';
import { PAIR_NODES, type PairNodeName, type PoweredPair } from './pair.ts';

const ANSWER_LINES_MAX = 6;
const PROBLEMS = 'What Is Wrong:';

/** A command suggested in the output, and the node to run it on. */
type NamedCommand = { readonly node: PairNodeName | undefined; readonly command: string };

/** The output of a command and the node on which it ran. */
export type Screen = { readonly node: PairNodeName; readonly text: string };

export class OperatorSession {
  readonly pair: PoweredPair;
  readonly lines: string[] = [];

  constructor(pair: PoweredPair) {
    this.pair = pair;
  }

  /** Runs a command without recording it in the transcript. */
  async run(
    node: PairNodeName,
    line: string,
  ): Promise<{ readonly code: number | null; readonly text: string }> {
    const { code, out } = await runProgram(this.pair.shellOn(node, `exec 2>&1; ${line}`), {}, '');
    return { code, text: out.trimEnd() };
  }

  async waitFor(node: PairNodeName, line: string, wanted: RegExp): Promise<void> {
    await eventuallyValue(
      `"${line}" on ${node} shows ${String(wanted)}`,
      () => this.run(node, line),
      ({ text }) => wanted.test(text),
    );
  }

  /** Records an external event or a manual action in the transcript. */
  tell(text: string): void {
    this.lines.push(...(this.lines.length === 0 ? [] : ['']), `(${text})`);
  }

  async type(node: PairNodeName, line: string, code = 0): Promise<Screen> {
    const ended = await this.run(node, line);
    this.#record(node, line, ended.text);
    assert.equal(ended.code, code, `the exit code of "${line}"`);
    return { node, text: ended.text };
  }

  /**
   * Runs `crm explain`. The output must fit the line limit and match all of `wanted`, and `--json` and `--all` must
   * also work.
   */
  async explain(
    node: PairNodeName,
    subject: string,
    ...wanted: readonly RegExp[]
  ): Promise<Screen> {
    const line = `crm explain ${subject}`;
    const screen = await this.type(node, line);
    assert.ok(screen.text.split('\n').length <= ANSWER_LINES_MAX, `"${line}" fits six lines`);
    for (const each of wanted) assert.match(screen.text, each);
    const { answer } = JSON.parse((await this.run(node, `${line} --json`)).text) as {
      answer: string[];
    };
    assert.equal(answer[0], screen.text.split('\n')[0], `the state in "${line} --json"`);
    assert.equal(
      (await this.run(node, `${line} --all`)).code,
      0,
      `the exit code of "${line} --all"`,
    );
    return screen;
  }

  /** Runs `crm status`. The output must end with the list of problems, each with its start time and a suggested fix. */
  async status(node: PairNodeName, ...wanted: readonly RegExp[]): Promise<Screen> {
    const whole = (await this.run(node, 'crm status')).text;
    const text = whole.slice(Math.max(0, whole.indexOf(PROBLEMS)));
    this.#record(node, 'crm status', `…\n${text}`);
    assert.match(text, /^What Is Wrong:(\n {2,}\* .*)+$/);
    for (const problem of text.split('\n  * ').slice(1))
      assert.match(problem, /^.+: .+ \(since .+\)\n[^]* \* Fix: /);
    for (const each of wanted) assert.match(text, each);
    return { node, text };
  }

  /**
   * Runs, verbatim, the command at the end of the line that starts with `label`. If `isConfirmed` is set, answers yes
   * to its confirmation prompt.
   */
  async follow(
    screen: Screen,
    label: string,
    { isConfirmed = false, code = 0 } = {},
  ): Promise<Screen> {
    const { node = screen.node, command } = namedCommand(screen.text, label);
    if (!isConfirmed) return this.type(node, command, code);
    const words = this.pair.shellOn(node, `script -qec '${command}' /dev/null`);
    const ended = await typeAtTerminal(words, [[/\? /, 'y']]);
    this.#record(node, command, ended.screen.trimEnd());
    assert.equal(ended.code, 0, `the exit code of "${command}"`);
    return { node, text: ended.screen };
  }

  /** Waits until both nodes are online, `web` runs on `place`, and the status reports no problems. */
  async seeAllWell(place: PairNodeName): Promise<void> {
    const well = new RegExp(
      `^(?![^]*${PROBLEMS})[^]*Online: \\[ haone hatwo \\][^]*web\\s.*Started ${place}`,
    );
    for (const node of PAIR_NODES) await this.waitFor(node, 'crm status', well);
  }

  async showAllWell(place: PairNodeName): Promise<void> {
    await this.seeAllWell(place);
    const { text } = await this.run('haone', 'crm status');
    this.#record('haone', 'crm status', `…\n${text.slice(text.indexOf('Node List:'))}`);
  }

  /** Adds a command and its output to the transcript, with the nodes' root directories removed from paths. */
  #record(node: PairNodeName, line: string, text: string): void {
    const shown = [`${node}# ${line}`, ...(text === '' ? [] : [text])].join('\n');
    const plain = PAIR_NODES.reduce(
      (rest, each) => rest.replaceAll(this.pair.rootOf(each), ''),
      shown,
    );
    this.lines.push(...(this.lines.at(-1)?.startsWith('(') === false ? [''] : []), plain);
  }
}

/** Of the first line with this label: `Fix: …; then on hatwo: COMMAND`. */
function namedCommand(text: string, label: string): NamedCommand {
  const line = text.split('\n').find((each) => each.replace(/^\s*\* /, '').startsWith(label)) ?? '';
  const place = line.lastIndexOf(': ');
  assert.ok(place > 0, `the answer has a line "${label}" with a command:\n${text}`);
  const before = line.slice(line.indexOf(':'), place);
  return {
    node: PAIR_NODES.find((node) => before.endsWith(` on ${node}`)),
    command: line.slice(place + 2),
  };
}
