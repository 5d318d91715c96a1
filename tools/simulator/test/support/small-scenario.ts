/** A short scenario of a pair, for the tests of the scenario files and the reports. */
import type { Scenario } from '#src/scenario/scenario.js';

export const SMALL_SCENARIO: Scenario = {
  seed: 1,
  level: 'memberships',
  lengthMs: 35_000,
  cluster: {
    ...{ nodes: 2, tokenMs: 1000, links: 1, quorum: {}, fencing: 'bmc', slowestDeviceMs: 600 },
    ...{ properties: {}, resourceDefaults: {} },
    resources: [{ id: 'db', kind: 'promotable', monitorS: 10 }],
  },
  steps: [{ atMs: 1000, kind: 'crash-daemon', node: '@owner', forMs: 30_000 }],
};
