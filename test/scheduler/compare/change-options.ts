/** Random changes to cluster options and resource defaults. */
import { META } from './change-resources.ts';
import { type Change, pick, type Scene, section, setPair } from './scene.ts';

const BOOLEAN = ['true', 'false'];

const OPTIONS: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['no-quorum-policy', ['stop', 'freeze', 'ignore', 'demote', 'suicide']],
  ['stonith-enabled', BOOLEAN],
  ['stonith-action', ['reboot', 'off']],
  ['symmetric-cluster', BOOLEAN],
  ['maintenance-mode', BOOLEAN],
  ['stop-all-resources', BOOLEAN],
  ['start-failure-is-fatal', BOOLEAN],
  ['placement-strategy', ['default', 'utilization', 'minimal', 'balanced']],
  ['node-health-strategy', ['none', 'migrate-on-red', 'only-green', 'progressive', 'custom']],
  ['node-health-base', ['10', '-10']],
  ['node-health-red', ['-INFINITY', '-100']],
  ['priority-fencing-delay', ['0', '15s', '60s']],
  ['concurrent-fencing', BOOLEAN],
  ['enable-startup-probes', BOOLEAN],
  ['startup-fencing', BOOLEAN],
  ['stop-orphan-resources', BOOLEAN],
  ['stop-orphan-actions', BOOLEAN],
  ['shutdown-lock', BOOLEAN],
  ['shutdown-lock-limit', ['0', '5min']],
  ['have-watchdog', BOOLEAN],
];

export const optionChanges: readonly Change[] = [
  ...OPTIONS.map(([name, values]) => ({
    name: `option ${name}`,
    make: (scene: Scene): boolean => {
      const of = section(scene, 'crm_config');
      setPair(scene, { of, kind: 'cluster_property_set' }, name, pick(scene, values) ?? '');
      return true;
    },
  })),
  {
    name: 'a default of all resources',
    make: (scene: Scene): boolean => {
      const [name, values] = pick(scene, META) ?? ['', []];
      const of = section(scene, 'rsc_defaults');
      setPair(scene, { of, kind: 'meta_attributes' }, name, pick(scene, values) ?? '');
      return true;
    },
  },
];
