// A test runner plugin for Stryker. Stryker's plugin for tap starts a process for each test file and mutant, whereas
// this one switches between the mutants in one process.
import { declareFactoryPlugin, PluginKind } from '@stryker-mutator/api/plugin';
import {
  determineHitLimitReached,
  DryRunStatus,
  MutantRunStatus,
  TestStatus,
} from '@stryker-mutator/api/test-runner';
import { loadTests } from './load-tests.mjs';

/** The instrumented code reads the active mutant from this object, and records its coverage there. */
const instrumentation = (globalThis.__stryker__ ??= {});

let loading;
/** Stryker starts this process in its sandbox. */
const allTests = () => (loading ??= loadTests(process.cwd()));

/** Returns the reason why the test fails, or undefined if it passes. Records the test's CPU time. */
function failureOf(test) {
  const before = process.threadCpuUsage();
  try {
    test.run();
  } catch (error) {
    return String(error);
  }
  const { user, system } = process.threadCpuUsage(before);
  test.cpuMs = (user + system) / 1000;
  return undefined;
}

async function dryRun() {
  const tests = (await allTests()).map((test) => {
    instrumentation.currentTestId = test.id;
    const failureMessage = failureOf(test);
    const status = failureMessage === undefined ? TestStatus.Success : TestStatus.Failed;
    return { id: test.id, name: test.name, timeSpentMs: test.cpuMs ?? 0, status, failureMessage };
  });
  instrumentation.currentTestId = undefined;
  return { status: DryRunStatus.Complete, tests, mutantCoverage: instrumentation.mutantCoverage };
}

async function mutantRun({ activeMutant, mutantActivation, testFilter, hitLimit }) {
  const killed = (killedBy, failureMessage, nrOfTests) =>
    determineHitLimitReached(instrumentation.hitCount, hitLimit) ?? {
      ...{ status: MutantRunStatus.Killed, killedBy, failureMessage, nrOfTests },
    };
  Object.assign(instrumentation, { hitLimit, hitCount: 0, activeMutant: undefined });
  if (mutantActivation === 'static') instrumentation.activeMutant = activeMutant.id;
  const tests = (await allTests())
    .filter(({ id }) => testFilter?.includes(id) ?? true)
    .sort((a, b) => (a.cpuMs ?? 0) - (b.cpuMs ?? 0));
  instrumentation.activeMutant = activeMutant.id;
  for (const [index, test] of tests.entries()) {
    const failure = failureOf(test);
    if (failure === undefined) continue;
    instrumentation.activeMutant = undefined;
    // State that an earlier mutant has left behind must not count as a detection.
    if (mutantActivation === 'runtime' && failureOf(test) !== undefined)
      return {
        status: MutantRunStatus.Error,
        errorMessage: `${test.name} fails without the mutant`,
      };
    return killed([test.id], failure, index + 1);
  }
  return { status: MutantRunStatus.Survived, nrOfTests: tests.length };
}

const createRunner = () => ({
  // A mutant of code that runs while a module is loaded needs a new process.
  capabilities: () => ({ reloadEnvironment: false }),
  dryRun,
  mutantRun,
});

export const strykerPlugins = [
  declareFactoryPlugin(PluginKind.TestRunner, 'holdfast', createRunner),
];
