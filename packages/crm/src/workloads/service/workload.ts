/** The units and commands of `crm setup service`. */
import { ok } from '@holdfast/base';
import type { WorkloadKind } from '../common/workload.ts';
import { isAgent } from '../common/preparation.ts';
import { prepareProgram } from '../units/prepare.ts';

export const UNITS: WorkloadKind = {
  owns: (agent) => agent.class === 'systemd' || isAgent('ocf:holdfast:service')(agent),
  plan: prepareProgram,
  remove: (_, { agent }) =>
    ok(
      agent.class === 'systemd'
        ? { summary: [`The unit ${agent.type} is stopped, and was not enabled again.`] }
        : {},
    ),
};
