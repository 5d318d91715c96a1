/** Assigns each combination of a case and a release to either the release check or the extended tests. */
import t, { type Test } from 'tap';
import {
  builtRelease,
  LATEST_RELEASE,
  missingRelease,
  type Release,
  RELEASES,
  releasesSince,
} from '../build-release.ts';
import { testClientLibrary } from './client.ts';
import { testServices } from './services.ts';
import { testResumeRecord, testStateDirectories, testStoppedNodes } from './state.ts';
import { testRefusedTickets, testSharedTickets } from './tickets.ts';
import { testMixedFencing, testRollingUpgrade, testShutdownWithOlderPeer } from './upgrade.ts';

type Group = 'upgrade' | 'state' | 'services' | 'features';

type Case = {
  readonly name: string;
  /** `old` is the directory of the built release. */
  readonly run: (t: Test, old: string, version: string) => Promise<void>;
  /** The releases to which the case applies. Default: all. */
  readonly releases?: readonly Release[];
  /** The versions that the release check runs. Default: all. The extended file of the group runs the others. */
  readonly checked?: readonly string[];
};

const LATEST = LATEST_RELEASE.version;
const only = (...versions: readonly string[]): readonly Release[] =>
  RELEASES.filter(({ version }) => versions.includes(version));

const CASES: Readonly<Record<Group, readonly Case[]>> = {
  upgrade: [{ name: 'shells and a rolling upgrade', run: testRollingUpgrade }],
  state: [
    { name: 'state directories', run: testStateDirectories, releases: [LATEST_RELEASE] },
    { name: 'stopped nodes', run: testStoppedNodes, releases: [LATEST_RELEASE] },
  ],
  services: [
    { name: 'services in an encrypted mixed pair', run: testServices, checked: ['0.1.0', LATEST] },
  ],
  features: [
    {
      name: 'tickets are refused',
      run: testRefusedTickets,
      releases: only('0.1.0', '0.2.0'),
      checked: ['0.2.0'],
    },
    {
      name: 'tickets are shared',
      run: testSharedTickets,
      releases: releasesSince('0.3.0'),
      checked: [LATEST],
    },
    { name: 'fencing in a mixed pair', run: testMixedFencing, checked: [LATEST] },
    { name: 'cluster shutdown', run: testShutdownWithOlderPeer, releases: only('0.3.0') },
    {
      name: 'a survivor resumes after its upgrade',
      run: testResumeRecord,
      releases: releasesSince('0.4.0'),
      checked: [LATEST],
    },
    {
      name: 'the client library',
      run: testClientLibrary,
      releases: releasesSince('0.4.0'),
      checked: [LATEST],
    },
  ],
};

export function runCases(group: Group, suite: 'release' | 'extended'): void {
  for (const { name, run, releases = RELEASES, checked } of CASES[group]) {
    for (const release of releases) {
      const isChecked = checked?.includes(release.version) ?? true;
      if (isChecked !== (suite === 'release')) continue;
      const options = { skip: missingRelease(release), timeout: 900_000 };
      void t.test(`${release.version}: ${name}`, options, async (t) => {
        await run(t, await builtRelease(release), release.version);
      });
    }
  }
}
