// Keeps the log and the last result of each step of the release check and the search.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { shellLine } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';
import { ROOT } from '../build/workspaces.mjs';
import { describeStep, readTestResults, runStep } from './steps.mjs';

/** @typedef {import('./catalog.mjs').Step} Step */

const describePass = ({ pass }) =>
  pass === undefined ? 'never passed' : `last passed on ${pass.at.slice(0, 10)} at ${pass.commit}`;

export class StepRecords {
  #directory;

  /** @param {string} directory */
  constructor(directory) {
    this.#directory = directory;
  }

  /** @param {Step} step */
  path({ name }, suffix) {
    return `${this.#directory}/${name.match(/\w+/g).join('-')}${suffix}`;
  }

  /** @param {Step} step */
  last(step) {
    const path = resolve(ROOT, this.path(step, '.json'));
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
  }

  /** @param {Step} step */
  store(step, record) {
    mkdirSync(resolve(ROOT, this.#directory), { recursive: true });
    replaceFileSync(resolve(ROOT, this.path(step, '.json')), JSON.stringify(record), {
      mode: 0o644,
    });
  }

  /**
   * Returns a line with the last result of the step, its last pass in a release check, and its missing prerequisites.
   *
   * @param {Step} step
   */
  describe(step) {
    const last = this.last(step);
    const state =
      last?.wallMs === undefined
        ? `${'not run'.padEnd(18)}${step.name}`
        : `${describeStep(last)} (${last.seed === undefined ? describePass(last) : `seed ${last.seed}`})`;
    return `${state}  ${step.needs() || ''}`.trimEnd();
  }

  /**
   * Returns a sentence that says how long the steps have gone without a pass.
   *
   * @param {Step[]} steps
   */
  describeAge(steps) {
    const days = steps.flatMap((step) => this.last(step)?.pass?.at.slice(0, 10) ?? []).sort();
    const oldest = days.length === 0 ? '' : ` The oldest pass of the others is from ${days[0]}.`;
    return days.length === steps.length
      ? `All ${steps.length} have passed since ${days[0]}.`
      : `${steps.length - days.length} of ${steps.length} have never passed in this checkout.${oldest}`;
  }

  /**
   * Like `runStep`, but the result also lists the tests that the step's file has skipped.
   *
   * @param {Step} step
   */
  async run(step, options) {
    if (step.file === undefined) return { ...(await runStep(step, options)), skipped: [] };
    const json = resolve(ROOT, this.path(step, '.tests.json'));
    rmSync(json, { force: true });
    // The test runner isolates the file itself.
    const command = `${step.command} ${shellLine('--json', json)}`;
    const result = await runStep({ ...step, command, isolation: 'processes' }, options);
    const [tests] = readTestResults(json);
    // The test runner also fails if every test was skipped.
    const isSkipped = tests?.failed === 0 && tests.passed === 0;
    return { ...result, isPassed: result.isPassed || isSkipped, skipped: tests?.skipped ?? [] };
  }
}
