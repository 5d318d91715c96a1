/** Reads the options of a Compose project back, and compares its files and images with the deployed version. */
import { fail, ok, shellLine } from '@holdfast/base';
import { type ComposeSettings, readComposeSettings } from '@holdfast/compose';
import { findResourceElement, nvpairValues } from '@holdfast/crm-language';
import { type NodePair, withLocalFirst } from '../../change/nodes.ts';
import { compareWithDeployed } from './deploy/plan.ts';
import { readChecksums, readProject } from './host.ts';
import { readCurrentVersion } from './versions.ts';
import { type Comparison, EQUAL, type Settings, valueSetting } from '../common/setting.ts';
import { isAmongFiles } from '../volume/inspect.ts';
import type { Pair } from '../common/plan.ts';
import type { ApplicationAnswers } from '../common/application.ts';

export function composeSettings({ cib, nodes }: Pair, name: string): Settings<ApplicationAnswers> {
  const resource = findResourceElement(cib, `${name}-service`);
  const settings = readComposeSettings(
    resource === undefined ? {} : nvpairValues(resource, 'instance_attributes'),
  );
  const { engine, project, local } = settings;
  return {
    compose: (file) => compareProject(withLocalFirst(nodes), settings, name, file),
    engine: valueSetting(engine),
    project: valueSetting(project),
    local: (wanted) => {
      const current = local.length === 0 ? undefined : local;
      if (local.some((each) => !wanted.includes(each))) return ok({ current });
      const options = wanted.flatMap((each) => (local.includes(each) ? [] : ['--local', each]));
      return options.length === 0 ? EQUAL : ok({ current, fix: deployAdvice(name, ...options) });
    },
  };
}

async function compareProject(
  nodes: NodePair,
  settings: ComposeSettings,
  name: string,
  file: string,
): Promise<Comparison> {
  const current = settings.files.join(',');
  const same = await isAmongFiles(nodes[0], file, settings.files);
  if (!same.ok) return same;
  if (!same.value)
    return ok({
      current,
      fix: `${deployAdvice(name, '--compose', file)}, which installs the file under the current path`,
    });
  const deployed = await readCurrentVersion(nodes, settings);
  if (!deployed.ok) return deployed;
  if (deployed.value === undefined) return EQUAL;
  // A repair restores a Compose file that this node has lost.
  const present = await readChecksums(nodes[0], settings.files);
  if (present.ok && present.value.size < settings.files.length) return EQUAL;
  const project = await readProject(nodes[0], settings);
  if (!project.ok) return fail(project.fault.join('; '));
  const compared = await compareWithDeployed(
    { nodes, settings },
    project.value,
    deployed.value,
    undefined,
  );
  if (!compared.ok) return compared;
  const { changes } = compared.value;
  if (changes.length === 0) return EQUAL;
  return ok({
    current: `${current} (version ${deployed.value.id})`,
    requested: `${file} (${changes.join(', ')})`,
    fix: `${deployAdvice(name)} on ${nodes[0].name}`,
  });
}

function deployAdvice(...words: readonly string[]): string {
  return `run ${shellLine('crm', 'setup', 'deploy', ...words)}`;
}
