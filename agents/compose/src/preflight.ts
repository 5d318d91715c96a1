/** Checks whether this node could start the project. */
import {
  fail,
  failed,
  type Need,
  needs,
  OCF,
  type Outcome,
  type Result,
  success,
  type Warning,
  withWarnings,
} from '@holdfast/agent';
import { PREFLIGHT_FAILED, sha256, shellLine } from '@holdfast/base';
import {
  COMPOSE_DIGEST_BASIS,
  type ComposeProject,
  inspectComposeProject,
  unmetRequirements,
} from '@holdfast/compose';
import { isActive, listContainers } from './containers.ts';
import { type Operation, runCommand, runEngine, within } from './operation.ts';
import { readRecord } from './record.ts';

/** Each listed file adds to the report that the nodes exchange. Further files share one digest. */
const LISTED_FILES_MAX = 30;
const INSPECTION_MS = 60_000;

export async function readStartableProject(
  operation: Operation,
): Promise<Result<ComposeProject, string>> {
  const project = await inspectProject(within(operation, INSPECTION_MS));
  const [problem] = project.ok ? projectProblems(operation, project.value) : [];
  return problem === undefined ? project : fail(problem.message);
}

export async function validateProject(operation: Operation): Promise<Outcome> {
  const project = await readStartableProject(operation);
  return project.ok ? success : failed(project.fault, OCF.notInstalled);
}

/** Problems are returned as warnings, because a failure of this action only means that the node was not examined. */
export async function preflightProject(operation: Operation): Promise<Outcome> {
  const [project, engine] = await Promise.all([
    inspectProject(operation),
    engineProblems(operation),
  ]);
  const sums = project.ok ? await sumFurtherFiles(operation, project.value) : undefined;
  const outcome = project.ok
    ? withWarnings(needs(...projectNeeds(project.value, sums)), [
        ...(sums?.ok === false
          ? [
              {
                code: PREFLIGHT_FAILED,
                message: `not all mounted files were compared: ${sums.fault}`,
              },
            ]
          : []),
        ...projectProblems(operation, project.value),
        ...(await missingObjects(operation, project.value)),
        ...joinByCode(
          await unmetRequirements((words) => runCommand(operation, words), project.value),
        ),
      ])
    : withWarnings(needs(...operation.settings.files.map(fileNeed)), [
        { code: 'project-unreadable', message: project.fault },
      ]);
  if (operation.remainingMs() > 100)
    return withWarnings({ ...outcome, warnings: engine }, outcome.warnings ?? []);
  // Commands that were cut short prove nothing about images or files.
  return engine.length > 0
    ? withWarnings(needs(), engine)
    : failed('the project could not be examined in time');
}

export function inspectProject(operation: Operation): Promise<Result<ComposeProject, string>> {
  return inspectComposeProject((words) => runCommand(operation, words), operation.settings);
}

/** The daemon keeps only one warning for each code. */
function joinByCode(warnings: readonly Warning[]): readonly Warning[] {
  return [...new Set(warnings.map(({ code }) => code))].map((code) => ({
    code,
    message: warnings.flatMap((each) => (each.code === code ? each.message : [])).join('; '),
  }));
}

function projectProblems(
  { context, settings }: Operation,
  project: ComposeProject,
): readonly Warning[] {
  const missing = project.images
    .filter(({ digest }) => digest === undefined)
    .map(({ name }) => ({
      code: 'image-missing',
      message: `image ${name} is missing; on a node that has it, run ${shellLine(settings.engine, 'save', name)} | ${shellLine('ssh', context.node ?? 'NODE', settings.engine, 'load')}`,
    }));
  return [...missing, ...project.problems];
}

async function engineProblems(operation: Operation): Promise<readonly Warning[]> {
  const { engine } = operation.settings;
  const before = await readRecord(operation);
  const listed = await listContainers(operation);
  // Compose reaches Podman through its socket, which Podman's own commands do not use.
  const reached =
    listed.ok && engine === 'podman' ? await runEngine(operation, '--remote', 'version') : listed;
  if (!reached.ok) {
    const unit = engine === 'podman' ? 'podman.socket' : 'docker.service';
    return [
      {
        code: 'engine-unavailable',
        message: `${engine} is not available; check that ${unit} is enabled and running (${reached.fault})`,
      },
    ];
  }
  // A start or a stop may overlap with this action.
  const isManaged = (before ?? (await readRecord(operation))) !== undefined;
  return (listed.ok ? listed.value : [])
    .filter((each) => each.restartPolicy !== 'no' || (isActive(each) && !isManaged))
    .map((each) => ({
      code: 'container-unmanaged',
      message: `container ${each.name} ${isActive(each) ? 'runs' : 'could restart'} outside the cluster; remove it with ${shellLine(engine, 'rm', '--force', each.name)}`,
    }));
}

async function missingObjects(
  operation: Operation,
  project: ComposeProject,
): Promise<readonly Warning[]> {
  const missing: Warning[] = [];
  for (const { kind, name } of project.external) {
    if ((await runEngine(operation, kind, 'inspect', '--', name)).ok) continue;
    const create = shellLine(operation.settings.engine, kind, 'create', name);
    missing.push({
      code: 'external-missing',
      message: `external ${kind} ${name} does not exist; run ${create}`,
    });
  }
  return missing;
}

type Sums = Result<string, string> | undefined;

async function sumFurtherFiles(operation: Operation, { files }: ComposeProject): Promise<Sums> {
  const further = files.slice(LISTED_FILES_MAX);
  return further.length > 0 ? runCommand(operation, ['sha256sum', '--', ...further]) : undefined;
}

function projectNeeds(project: ComposeProject, sums: Sums): readonly Need[] {
  return [
    ...project.files.slice(0, LISTED_FILES_MAX).map(fileNeed),
    ...identity('the mounted files', sums && sha256(sums.ok ? sums.value : sums.fault)),
    {
      kind: 'identity',
      name: 'the Compose configuration',
      digest: project.digest,
      basis: COMPOSE_DIGEST_BASIS,
    },
    ...project.images.flatMap(({ name, digest }) => identity(`image ${name}`, digest)),
    // The engine would create a directory in place of a missing file.
    ...project.storage.flatMap(({ key, isLocalFile }) =>
      isLocalFile === undefined
        ? []
        : identity(`the presence of the file ${key}`, sha256(String(isLocalFile))),
    ),
    // The address 0.0.0.0 requests a test of the host's firewall, which published ports bypass.
    ...project.ports.map(({ address, ...port }): Need => ({
      kind: 'port',
      ...port,
      ...(address !== undefined &&
        address !== '0.0.0.0' && { address, needsAddress: address !== '::1' }),
    })),
  ];
}

function fileNeed(path: string): Need {
  return { kind: 'file', path, mustMatch: true };
}

function identity(name: string, digest: string | undefined): readonly Need[] {
  return digest === undefined ? [] : [{ kind: 'identity', name, digest }];
}
