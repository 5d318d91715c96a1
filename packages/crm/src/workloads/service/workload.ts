/** The units and commands of `crm setup service`, which also creates volumes and Compose projects. */
import { ok } from '@holdfast/base';
import { isAgent } from '../common/preparation.ts';
import { prepareProgram } from '../units/prepare.ts';
import type { Workload } from '../common/workload.ts';
import { serviceQuestions } from './questions.ts';
import { planComposeCorrections } from '../compose/corrections.ts';
import { inspectAndPlan } from './recipe.ts';
import { readServiceSetup } from './inspect.ts';
import { listDisks } from '../volume/device.ts';

export const SERVICE: Workload = {
  name: 'service',
  questions: serviceQuestions,
  readSetup: readServiceSetup,
  survey: listDisks,
  plan: inspectAndPlan,
  planCorrections: planComposeCorrections,
  owns: (agent) => agent.class === 'systemd' || isAgent('ocf:holdfast:service')(agent),
  prepare: prepareProgram,
  remove: (_, { agent }) =>
    ok(
      agent.class === 'systemd'
        ? { summary: [`The unit ${agent.type} is stopped, and was not enabled again.`] }
        : {},
    ),
};
