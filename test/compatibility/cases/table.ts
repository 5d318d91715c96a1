/** The cases that run the programs of the previous release, grouped by test file. */
import t, { type Test } from 'tap';
import { builtRelease, LATEST_RELEASE, missingRelease } from '../build-release.ts';
import { testClientLibrary } from './client.ts';
import { testServices } from './services.ts';
import { testResumeRecord, testStateDirectories, testStoppedNodes } from './state.ts';
import { testSharedTickets } from './tickets.ts';
import { testMixedFencing, testRollingUpgrade } from './upgrade.ts';

type Group = 'upgrade' | 'state' | 'services' | 'features';

/** `old` is the directory of the built release. */
type Case = (t: Test, old: string, version: string) => Promise<void>;

const CASES: Readonly<Record<Group, Readonly<Record<string, Case>>>> = {
  upgrade: { 'shells and a rolling upgrade': testRollingUpgrade },
  state: { 'state directories': testStateDirectories, 'stopped nodes': testStoppedNodes },
  services: { 'services in an encrypted mixed pair': testServices },
  features: {
    'tickets are shared': testSharedTickets,
    'fencing in a mixed pair': testMixedFencing,
    'a survivor resumes after its upgrade': testResumeRecord,
    'the client library': testClientLibrary,
  },
};

export function runCases(group: Group): void {
  const { version } = LATEST_RELEASE;
  const options = { skip: missingRelease(LATEST_RELEASE), timeout: 900_000 };
  for (const [name, run] of Object.entries(CASES[group]))
    void t.test(`${version}: ${name}`, options, async (t) => {
      await run(t, await builtRelease(LATEST_RELEASE), version);
    });
}
