/** The units and commands of `crm setup service`, which also creates volumes and Compose projects. */
import { listOf, ok } from '@holdfast/base';
import { isAgent } from '../common/preparation.ts';
import { prepareProgram } from '../units/prepare.ts';
import type { SetupDescription, Workload } from '../common/workload.ts';
import { SERVICE_OPTIONS, type ServiceAnswers, serviceQuestions } from './questions.ts';
import { planComposeCorrections } from '../compose/corrections.ts';
import { inspectAndPlan } from './recipe.ts';
import { readServiceSetup } from './inspect.ts';
import { settingsQuestions, withSettingsNotes } from './settings.ts';
import { listDisks } from '../volume/device.ts';
import { withSharedFilesChecked } from '../common/shared-files.ts';
import { type Given, NONE } from '../common/answers.ts';
import { checkParameterName, SERVICE_CHECK } from '../common/checks.ts';
import { isHotStandby, storedCheck } from './hot-standby/rules.ts';
import { hasDisk } from '../volume/answers.ts';

export const SERVICE: Workload<ServiceAnswers> = {
  name: 'service',
  options: SERVICE_OPTIONS,
  roles: {
    application: ['service', 'compose'],
    address: ['address'],
    exclusive: ['address', 'disk', 'mount', 'service', 'compose'],
    checks: [
      { ...SERVICE_CHECK, valueFor: storedCheck },
      // The setup of a command may have been begun by a release before 0.6.0.
      { option: 'check', set: 'param', nameFor: (check) => checkParameterName('monitor', check) },
      { option: 'ready', set: 'param', nameFor: (check) => checkParameterName('ready', check) },
    ],
  },
  questions: serviceQuestions,
  readSetup: readServiceSetup,
  survey: (nodes, given) =>
    given.with === undefined ? listDisks(nodes, given) : Promise.resolve([]),
  followUp: settingsQuestions,
  describe: describeService,
  plan: withSharedFilesChecked(async (context) =>
    withSettingsNotes(context, await inspectAndPlan(context)),
  ),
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

function describeApplication(answers: Given<ServiceAnswers>): string {
  const { service = [], compose, address, with: companion, check = NONE } = answers;
  return [
    compose === undefined ? service.join(', ') : `the Compose project ${compose}`,
    address === undefined ? '' : ` at ${listOf(address)}`,
    isHotStandby(answers) ? ', running on both nodes' : '',
    companion === undefined ? '' : `, on the node of ${companion}`,
    check === NONE ? '' : `, checked with ${check}`,
  ].join('');
}

function describeService(answers: Given<ServiceAnswers>): SetupDescription {
  const { service = [], address, mount, with: companion } = answers;
  return {
    application: describeApplication(answers),
    data: mount?.join(' and ') ?? (hasDisk(answers) ? 'its data' : undefined),
    claims: [...(address ?? []), ...(companion === undefined ? (mount ?? []) : [])],
    units: service.filter((each) => /\.(service|timer)$/.test(each)),
    isHotStandby: isHotStandby(answers),
    companion,
  };
}
