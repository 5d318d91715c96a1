/** Reads the options of `crm setup service` back from the cluster. */
import { posix } from 'node:path';
import { isTimerUnit, ok, wallClockNow } from '@holdfast/base';
import { isSameAddress } from '@holdfast/base/addresses';
import type { XmlElement } from '@holdfast/cib';
import { cibSectionElements } from '@holdfast/crm-language';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { Setup } from '@holdfast/status';
import { probeNode } from '../../change/nodes.ts';
import { addressesSetting, configuredAddresses } from '../common/address-list.ts';
import type { RepeatContext } from '../common/plan.ts';
import { idOf, setupsIn } from '../common/setups.ts';
import { findCompanionResource } from './companion.ts';
import { parseServiceProgram } from '../units/program.ts';
import { normalizeMountPoint } from '../volume/answers.ts';
import { agentCheckUpdate, planProgramsUpdate, programOf } from '../units/update.ts';
import type { PlannedUpdate } from '../common/setting-updates.ts';
import type { ApplicationAnswers, ApplicationContext } from '../common/application.ts';
import { composeSettings } from '../compose/inspect.ts';
import {
  agentOf,
  checkSetting,
  editAdvice,
  EQUAL,
  type FinishedSetup,
  metaOf,
  parameterOf,
  type Setting,
  type Settings,
  valueSetting,
} from '../common/setting.ts';
import { configuredLayout } from '../volume/directories.ts';
import { volumeSettings } from '../volume/inspect.ts';
import { sharedFilesSettings } from '../common/shared-files.ts';
import { hotStandbySettings, withMode } from './hot-standby/update.ts';
import type { ServiceAnswers } from './questions.ts';
import type { CheckAnswers } from '../common/checks.ts';

/** systemd forgets the names in `Alias=` when the setup disables the unit. */
const LIST_ALIASES = `{ systemctl show --property=Names --value -- "$1"; systemctl cat -- "$1" | sed -n 's/^Alias *=//p'; } | tr ' ' '\\n' | emit name`;

export function readServiceSetup(
  context: RepeatContext<ServiceAnswers>,
): FinishedSetup<ServiceAnswers> | undefined {
  const { cib } = context;
  const setup = findService(context);
  if (setup?.program === undefined) return undefined;
  const { name, program: last } = setup;
  const members = setup.ids.filter((id) => id.startsWith(`${name}-`));
  const ids = members.filter(
    (id, index) => index <= members.indexOf(last) || isTimerUnit(programOf(cib, id) ?? ''),
  );
  const companion = companionOf(cib, name);
  const { bound = [] } = configuredLayout(name, (id) => parameterOf(cib, id, 'directory')) ?? {};
  const mount = bound[0] ?? mountOf(cib, ids);
  // A unit on the volume of another resource has no setting for its directory.
  const isMountUnknown = companion !== undefined && mount === undefined;
  const isCompose = agentOf(cib, last) === 'compose';
  const checks = checkSettings(context, last);
  return {
    name,
    settings: {
      ...volumeSettings(context, name),
      ...(isCompose
        ? composeSettings(context, name)
        : programSettings(
            { ...context, answers: withMode(context, setup), name, directory: mount },
            ids,
          )),
      ...checks,
      ...hotStandbySettings(context, setup, checks),
      ...sharedFilesSettings(context, last),
      address: addressesSetting(context, name),
      mount: valueSetting<readonly string[]>(
        mount === undefined ? undefined : [mount, ...bound.slice(1)],
        { normalize: (paths) => paths.map(normalizeMountPoint).sort().join('\n') },
      ),
      with: valueSetting(companion, { normalize: (id) => resolveCompanion(cib, id) }),
    },
    unstored: [
      'data',
      'copyFrom',
      ...(isCompose ? [] : (['local'] as const)),
      ...(isMountUnknown ? (['mount'] as const) : []),
    ],
    // A new list of programs decides which resource has the check, and a new check may already have the new address.
    updatedFirst: ['service', 'check', 'ready', 'address', 'sharedFiles', 'hotStandby'],
  };
}

/** The default name changes with `--mount` or `--service`, so the address identifies a service too. */
function findService({ cib, answers, given }: RepeatContext<ServiceAnswers>): Setup | undefined {
  const services = setupsIn(cib).filter(({ program }) => program !== undefined);
  const named = services.find(({ name }) => name === answers.name);
  const { address } = given;
  if (named !== undefined || address === undefined || given.name !== undefined) return named;
  return services.find(({ name }) =>
    configuredAddresses(cib, name).some(({ ip }) =>
      address.some((each) => isSameAddress(each, ip)),
    ),
  );
}

function companionOf(cib: XmlElement, name: string): string | undefined {
  return cibSectionElements(cib, 'constraints')
    .filter((each) => each.attributes['rsc'] === name && idOf(each).startsWith(`${name}-with-`))
    .map(({ attributes }) => attributes['with-rsc'])
    .find((id) => id !== `${name}-volumes`);
}

function resolveCompanion(cib: XmlElement, id: string): string {
  const found = findCompanionResource(readClusterFromXml(cib, wallClockNow()), id);
  return found.ok ? found.value.xmlId : id;
}

/** The filesystem comes first. Without one, a command runs in the directory, and a project has a subdirectory of it. */
function mountOf(cib: XmlElement, ids: readonly string[]): string | undefined {
  return ids.flatMap((id) => {
    const volumes = parameterOf(cib, id, 'volume_directory');
    return volumes === undefined
      ? (parameterOf(cib, id, 'directory') ?? [])
      : posix.dirname(volumes);
  })[0];
}

function programSettings(
  context: ApplicationContext,
  ids: readonly string[],
): Settings<ApplicationAnswers> {
  const { cib } = context;
  const commands = ids.filter((id) => agentOf(cib, id) === 'service');
  const users = new Set(commands.map((id) => parameterOf(cib, id, 'user') ?? 'root'));
  return {
    service: programsSetting(
      { ...context, answers: { ...context.answers, user: [...users][0] ?? 'root' } },
      ids.filter((id) => programOf(cib, id) !== undefined),
    ),
    user:
      users.size === 0
        ? valueSetting('root')
        : valueSetting([...users].join(','), { fix: editAdvice(...commands) }),
  };
}

function programsSetting(
  context: ApplicationContext,
  ids: readonly string[],
): Setting<readonly string[]> {
  const { cib, nodes, answers } = context;
  const current = ids.flatMap((id) => programOf(cib, id) ?? []);
  return async (wanted) => {
    const update = (): Promise<PlannedUpdate> =>
      planProgramsUpdate({ ...context, answers: { ...answers, service: wanted } }, ids);
    if (wanted.length !== current.length) return ok({ current, update });
    for (const [index, program] of current.entries()) {
      if (program === wanted[index]) continue;
      if (parseServiceProgram(program, '').kind === 'command')
        return ok({ current, fix: editAdvice(...ids)(), update });
      const aliases = await probeNode(nodes[0], LIST_ALIASES, [program]);
      if (!aliases.ok) return aliases;
      if (!aliases.value.all('name').includes(wanted[index] ?? '')) return ok({ current, update });
    }
    return EQUAL;
  };
}

/** Before 0.6.0, a command had its check in a parameter. */
function checkSettings(
  { cib, answers }: RepeatContext<CheckAnswers>,
  id: string,
): Settings<CheckAnswers> {
  const stored = (prefix: string): readonly string[] =>
    ['tcp', 'url', 'command'].flatMap((kind) => parameterOf(cib, id, `${prefix}_${kind}`) ?? []);
  const oneOf = (values: readonly (string | undefined)[], option: 'check' | 'ready'): Setting =>
    valueSetting(values.find((each) => each === answers[option]) ?? values[0] ?? 'none', {
      fix: editAdvice(id),
      update: (check) => agentCheckUpdate(cib, id, option, check),
    });
  const monitors = stored('monitor');
  return {
    check:
      monitors.length === 0
        ? checkSetting(cib, id)
        : oneOf([...monitors, metaOf(cib, id, 'service-check')], 'check'),
    ready: oneOf(stored('ready'), 'ready'),
  };
}
