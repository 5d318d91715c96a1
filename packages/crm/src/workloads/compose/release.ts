/** Stops a project that a host runs on its own, and keeps the engine and systemd from starting it again. */
import { fail, ok, quoteShellWord, type Result, runsCompose, shellLine } from '@holdfast/base';
import { childElements, type XmlElement } from '@holdfast/cib';
import type { ComposeSettings } from '@holdfast/compose';
import { everyResourceElement, parentResource } from '@holdfast/crm-language';
import { parseProbeOutput, type RecipeNode, runScript } from '../../change/nodes.ts';
import type { RecipeStep } from '../common/plan.ts';
import { releaseUnitSteps } from '../common/units.ts';
import { type Container, containerName, containersOf, PROJECT_LABEL } from './existing.ts';
import { commandsStep, directoryOf, engineLine } from './host.ts';

export type WrapperUnit = {
  readonly unit: string;
  readonly isEnabled: boolean;
  readonly isActive: boolean;
  readonly deletesVolumes: boolean;
};

type UnitResource = {
  readonly unit: string;
  readonly id: string;
  readonly group: string | undefined;
};

/** Prints the loaded and the given units, separated by blank lines. Each command is followed by the scripts that it names. */
const LIST_UNITS = `set -f; systemctl show --all --property=Id,ActiveState,UnitFileState,WorkingDirectory,Environment,ExecStartPre,ExecStart,ExecStop,ExecStopPost -- '*.service' "$@" |
while IFS= read -r line; do
  case $line in
    Exec*) line=\${line#*argv\\[\\]=}; line=\${line%% ; ignore_errors=*}; printf 'text=%s\\n' "$line"
      for word in $line; do
        if [ -f "$word" ] && [ -s "$word" ] && { [ "\${word%.sh}" != "$word" ] || [ "$(head -c 2 "$word")" = '#!' ]; }; then
          { head -c 65536 "$word"; echo; } | sed 's/^/text=/'
        fi
      done ;;
    *) printf '%s\\n' "$line" ;;
  esac
done`;

export async function releaseSteps(
  node: RecipeNode,
  settings: ComposeSettings,
  containers: readonly Container[],
  resources: readonly UnitResource[] = [],
): Promise<Result<readonly RecipeStep[], string>> {
  const listing = await runScript(node, LIST_UNITS, { args: resources.map(({ unit }) => unit) });
  if (!listing.ok) return listing;
  const units = findWrapperUnits(listing.value, settings);
  const harmful = units.find(({ isActive, deletesVolumes }) => isActive && deletesVolumes);
  if (harmful !== undefined)
    return fail(
      `${node.name}: ${harmful.unit} deletes the project's volumes when it stops or starts; remove -v or --volumes from its commands, and run systemctl daemon-reload`,
    );
  const managed = resources.find(({ unit }) => units.some((each) => each.unit === unit));
  if (managed !== undefined) return fail(managedUnitError(managed));
  return ok([
    ...units.flatMap((unit) => unitSteps(node.name, unit)),
    ...containerSteps(node.name, settings, containersOf(containers, settings.project)),
  ]);
}

/** Keeps systemd from starting the project at boot, and stops nothing. */
export async function disableSteps(
  node: RecipeNode,
  settings: ComposeSettings,
): Promise<Result<readonly RecipeStep[], string>> {
  const listing = await runScript(node, LIST_UNITS);
  if (!listing.ok) return listing;
  const units = findWrapperUnits(listing.value, settings);
  return ok(units.flatMap((unit) => unitSteps(node.name, { ...unit, isActive: false })));
}

/** Returns the resources that run a service unit. `group` is set if the group has other members. */
export function unitResources(cib: XmlElement): readonly UnitResource[] {
  return everyResourceElement(cib).flatMap(
    ({ attributes: { id = '', type = '', class: standard } }) => {
      if (standard !== 'systemd' && standard !== 'service') return [];
      const parent = parentResource(cib, id);
      const isShared = parent?.name === 'group' && childElements(parent, 'primitive').length > 1;
      return {
        id,
        unit: type.replace(/(\.service)?$/, '.service'),
        group: isShared ? parent.attributes['id'] : undefined,
      };
    },
  );
}

/** The cluster would restart a unit that the setup stops, while its data is being copied. */
function managedUnitError({ unit, id, group }: UnitResource): string {
  return [
    `the resource ${id} already runs this project through ${unit}. On its node, remove any "compose down" from the unit, because the setup reads the existing containers, and run:`,
    '  systemctl daemon-reload',
    `  ${shellLine('crm', '--wait', 'resource', 'stop', id)}`,
    `  ${shellLine('crm', 'configure', 'delete', id)}`,
    `Then repeat the setup${group === undefined ? '' : `; to keep the address and the volume of ${group}, use --with ${group} and a new --name`}`,
  ].join('\n');
}

/** Returns the units that run Compose for this project. Other projects may share its directory. */
export function findWrapperUnits(
  listing: string,
  settings: ComposeSettings,
): readonly WrapperUnit[] {
  const directory = directoryOf(settings);
  return listing
    .split('\n\n')
    .map(parseProbeOutput)
    .flatMap(({ first, all }) => {
      const text = all('text')
        .filter((line) => !line.startsWith('#'))
        .join('\n')
        .replaceAll('\\\n', ' ');
      if (!runsCompose(text)) return [];
      const words = [first('WorkingDirectory').replace(/^!/, ''), first('Environment'), text].join(
        ' ',
      );
      const spaced = (value: string): string => ` ${value} `.replace(/\/?[\s"';=&:]+/g, ' ');
      const isScriptHere = all('text').some(
        (line) =>
          line.startsWith(`${directory}/`) && !/^\S*\//.test(line.slice(directory.length + 1)),
      );
      const isHere =
        isScriptHere ||
        [directory, ...settings.files].some((path) => spaced(words).includes(spaced(path)));
      const [, name] = /compose\b[^\n;&]*? (?:-p|--project-name)[ =]["']?([\w-]+)/.exec(text) ?? [];
      const [, file = ''] =
        /compose\b[^\n;&]*? (?:-f|--file)[ =]\S*?([\w.-]+\.ya?ml)\b/.exec(text) ?? [];
      const hasFile = settings.files.some((each) => each.endsWith(file));
      if (name === undefined ? !(isHere && hasFile) : name !== settings.project) return [];
      return {
        unit: first('Id'),
        isEnabled: first('UnitFileState') === 'enabled',
        isActive: /^(active|activating|reloading)$/.test(first('ActiveState')),
        deletesVolumes:
          /(?:compose\b[^\n;&]* rm|\bdown)\b[^\n;&]* (?:-[a-z]*v[a-z]*|--volumes)\b/.test(text),
      };
    });
}

/** `ExecStop=… down` is skipped, because only the containers record which anonymous volumes hold the data. */
function unitSteps(
  node: string,
  { unit, isEnabled, isActive }: WrapperUnit,
): readonly RecipeStep[] {
  const directory = quoteShellWord(`/run/systemd/system/${unit}.d`);
  const file = `${directory}/zz-holdfast-setup.conf`;
  const restore = `rm -f ${file}; systemctl daemon-reload`;
  return releaseUnitSteps(unit, { node, isEnabled, isActive }).map((step) =>
    step.kind === 'commands' && isActive
      ? {
          ...step,
          commands: [
            `mkdir -p ${directory}`,
            `printf '[Service]\\nExecStop=\\nExecStopPost=\\n' >${file}`,
            'systemctl daemon-reload',
            ...step.commands,
            restore,
          ],
          undo: [restore, ...step.undo],
        }
      : step,
  );
}

function containerSteps(
  node: string,
  { engine, project }: ComposeSettings,
  containers: readonly Container[],
): readonly RecipeStep[] {
  const restarted = containers.filter((each) => restartPolicy(each) !== 'no');
  const running = containers.filter(({ State }) => State.Running);
  if (restarted.length + running.length === 0) return [];
  const attempt = (...words: readonly string[]): string =>
    `${engineLine(engine, ...words)} || ${shellLine('echo', `warning=${engine} ${words.join(' ')} failed; run ${engine} compose up -d`)}`;
  const step = commandsStep(
    node,
    `stop the containers of ${project}, and keep ${engine} from restarting them`,
    [
      ...restarted.map((each) => engineLine(engine, 'update', '--restart=no', containerName(each))),
      engineLine(engine, 'compose', '--project-name', project, 'stop'),
      `${engineLine(engine, 'ps', '-q', '--filter', `label=${PROJECT_LABEL}=${project}`)} | xargs -r ${engineLine(engine, 'stop')}`,
    ],
    [
      ...restarted.map((each) =>
        attempt('update', `--restart=${restartPolicy(each)}`, containerName(each)),
      ),
      // The engine lists the newest container first, and Compose creates dependencies first.
      ...running.toReversed().map((each) => attempt('start', containerName(each))),
    ],
  );
  const impact = `STOP the containers of ${project} on ${node}; from now on, the cluster starts them.`;
  return [running.length > 0 ? { ...step, impact } : step];
}

function restartPolicy({ HostConfig }: Container): string {
  const { Name: name = '', MaximumRetryCount: count = 0 } = HostConfig.RestartPolicy ?? {};
  return count > 0 ? `${name}:${count}` : name || 'no';
}
