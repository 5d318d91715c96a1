/** Tests a fence agent: selects its device, reads its metadata, runs the trials and builds the report. */
import { basename } from 'node:path';
import { fail, fenceAgentFacts, milliseconds, ok, type Result } from '@holdfast/base';
import { createStandaloneFenceRunner } from '@holdfast/runners';
import { DEVICE_CHOICES, findTestDevice, type TestDevice } from './devices.ts';
import { whyNoPowerDevice } from './known-agents.ts';
import { readFenceMetadata } from './metadata.ts';
import { whyNotContained } from './parameters.ts';
import type {
  CallFenceAgent,
  FenceCheck,
  FenceTestJob,
  FenceTestProgress,
  FenceTestReport,
} from './protocol.ts';
import { testRealDevice } from './real-device.ts';
import { runTrials } from './schedule.ts';
import { type FenceSubject, findFenceSubject } from './subject.ts';
import { FENCE_TRIALS } from './trials.ts';
import { finishedCheck } from './verdict.ts';

type Options = FenceTestJob & {
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: FenceTestProgress) => void;
};

type Test = Options & {
  readonly call: CallFenceAgent;
  readonly record: (check: FenceCheck) => void;
};

type Target = { readonly name: string } & (
  | { readonly kind: 'simulated'; readonly device: TestDevice }
  | { readonly kind: 'real' }
  | { readonly kind: 'none'; readonly reason: string }
);

const START_EVERY_MS_MAX = 1500;
const METADATA = { action: 'metadata' };

export async function runFenceTest(options: Options): Promise<Result<FenceTestReport, string>> {
  const { file, timeoutMs, signal, onProgress } = options;
  const run = createStandaloneFenceRunner(options.directory);
  const caller =
    (subject: FenceSubject): CallFenceAgent =>
    (given, mustFinish = false) =>
      run({ ...subject, given, timeoutMs, signal: mustFinish ? undefined : signal });
  const subject = await findFenceSubject(
    options,
    async (each) => (await caller(each)(METADATA)).code === 0,
  );
  if (!subject.ok) return subject;
  const target = await selectTarget(options, subject.value);
  if (!target.ok) return target;
  const checks: FenceCheck[] = [];
  const record = (check: FenceCheck): void => {
    checks.push(check);
    onProgress({ kind: 'check', check });
  };
  const obstacle = await runChecks(
    { ...options, call: caller(subject.value), record },
    target.value,
  );
  if (!obstacle.ok) return obstacle;
  const order = FENCE_TRIALS.map(({ name }) => name);
  if (!options.isRealDevice) checks.sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  const unfailed = obstacle.value === undefined ? 'passed' : 'incomplete';
  return ok({
    ...{ file, timeoutMs, device: target.value.name, isolated: options.isIsolated },
    outcome: checks.some(({ outcome }) => outcome === 'failed') ? 'failed' : unfailed,
    obstacle: obstacle.value,
    falseOffs: checks.flatMap(({ falseOffs }) => falseOffs),
    checks,
    tookMs: milliseconds(Math.round(performance.now())),
  });
}

async function selectTarget(
  options: Options,
  subject: FenceSubject,
): Promise<Result<Target, string>> {
  const executable = basename(subject.path);
  const reason = whyNoPowerDevice(executable);
  if (reason !== undefined) return ok({ kind: 'none', name: 'none', reason });
  if (options.isRealDevice) return ok({ kind: 'real', name: 'real' });
  const name = options.device ?? subject.ownDevice ?? fenceAgentFacts(executable).simulation;
  if (name === undefined)
    return fail(
      `no simulated device is known for ${options.file}, so it was not run: use --device with ${DEVICE_CHOICES}`,
    );
  const device = await findTestDevice(name);
  return device.ok ? ok({ kind: 'simulated', name, device: device.value }) : device;
}

/** Returns the reason why checks were left out, if any. */
async function runChecks(test: Test, target: Target): Promise<Result<string | undefined, string>> {
  const startedAt = performance.now();
  const read = readFenceMetadata(await test.call(METADATA));
  // Trials start as far apart as the agent takes to start, so that they do not compete for the CPU.
  const startEveryMs = Math.min(performance.now() - startedAt, START_EVERY_MS_MAX);
  test.signal.throwIfAborted();
  test.record(finishedCheck({ name: 'metadata', title: 'metadata' }, read.ok ? [] : [read.fault]));
  if (!read.ok) return ok('the test needs the metadata to call the agent');
  if (target.kind === 'none') return ok(target.reason);
  if (target.kind === 'real') return ok(await testRealDevice({ ...test, metadata: read.value }));
  const bench = { ...test, metadata: read.value, device: target.device };
  const danger = whyNotContained(bench, test.isIsolated);
  return danger === undefined ? ok(await runTrials(bench, startEveryMs)) : fail(danger);
}
