/** The filesystem scenarios that depend most on the kernel. The release check runs all of them. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { CHECKOUT, holdfastAgent, runScenario } from './scenarios.ts';

const skip = missing({ root: true, loopDevices: true });

const SCENARIOS = [
  'covered',
  'image_file',
  'mapped_file',
  'user_in_namespace',
  'lazily_unmounted',
  'bystander_in_bind_source',
  'submount_of_bind_source',
  'ext4_stopped_writing',
];

for (const scenario of SCENARIOS) {
  void t.test(`filesystem: ${scenario}`, { skip }, async (t) => {
    const { isHandled, log } = await runScenario(
      'filesystem',
      holdfastAgent(CHECKOUT, 'filesystem'),
      scenario,
    );
    t.ok(isHandled, scenario, { log });
  });
}
