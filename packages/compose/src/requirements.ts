/** Lists the hardware and software that a project's settings require of every node. */
import type { Configuration, ServiceDefinition } from './configuration.ts';
import { absolutePath } from './paths.ts';
import type { ComposeProblem, ComposeProject, HostRequirement, RunEngine } from './project.ts';
import { replicasOf } from './services.ts';
import { type ComposeSettings, engineCommand, projectDirectory } from './settings.ts';

const BUILT_IN_LOGGERS = ['json-file', 'local', 'none', 'journald', 'syslog'];
const HAS_PROFILE =
  'list=/sys/kernel/security/apparmor/profiles; [ ! -r $list ] || sed "s/ (.*//" $list | grep -qxF -- "$1"';
const HAS_NVIDIA =
  '[ -d /proc/driver/nvidia ] && { command -v nvidia-container-runtime-hook || command -v nvidia-ctk; }';
const PRINTS_NAME = 'name=$1; shift; "$@" | grep -qxF -e "$name" -e "$name:latest"';

export function hostRequirements(
  configuration: Configuration,
  settings: ComposeSettings,
): readonly HostRequirement[] {
  const ofServices = Object.entries(configuration.services)
    .filter(([, service]) => replicasOf(service) > 0)
    .flatMap(([name, service]) =>
      [
        ...devices(service),
        ...graphicsCards(service),
        ...securityProfiles(service, settings),
        ...mountedImages(service, settings),
        ...(settings.engine === 'docker'
          ? [...processors(service), ...dockerPlugins(service)]
          : []),
      ].map((each) => ({ ...each, message: `service ${name} needs ${each.message}` })),
    );
  return [...ofServices, ...parentInterfaces(configuration)];
}

export async function unmetRequirements(
  run: RunEngine,
  { requirements }: ComposeProject,
): Promise<readonly ComposeProblem[]> {
  const results = new Map<string, boolean>();
  const unmet: ComposeProblem[] = [];
  for (const { test, code, message } of requirements) {
    const key = test.join('\0');
    const isMet = results.get(key) ?? (await run(test)).ok;
    results.set(key, isMet);
    if (!isMet) unmet.push({ code, message });
  }
  return unmet;
}

/** Includes the bind mounts of devices that are plugged into one node. */
export function devicePaths({
  devices: mapped = [],
  volumes = [],
}: ServiceDefinition): readonly string[] {
  return [
    ...mapped.map((each) => (typeof each === 'string' ? each.replace(/:.*/, '') : each.source)),
    ...volumes
      .map(({ source = '' }) => source)
      .filter((path) => /^\/dev\/(tty.|video|serial\/.+\/.)/.test(path)),
  ].filter((path) => path.startsWith('/'));
}

/** Another resource may create a DRBD or mapped device just before the start. */
function devices(service: ServiceDefinition): readonly HostRequirement[] {
  const throttled = Object.values(service.blkio_config ?? {})
    .flatMap((limits) => (typeof limits === 'object' ? limits : []))
    .flatMap(({ path, Path }) => path ?? Path ?? []);
  return [...new Set([...devicePaths(service), ...throttled])]
    .filter((path) => !/^\/dev\/(drbd|mapper\/)/.test(path))
    .map((path) => ({
      code: 'device-missing',
      message: `the device ${path}, which is missing; attach it, or remove it from the Compose file`,
      test: ['test', '-e', path],
    }));
}

function graphicsCards({ gpus = [], deploy }: ServiceDefinition): readonly HostRequirement[] {
  const requests = [...gpus, ...(deploy?.resources?.reservations?.devices ?? [])];
  return [...new Set(requests.map(({ driver = '' }) => driver))]
    .filter((driver) => driver === '' || driver === 'nvidia')
    .map((driver) => ({
      code: 'device-missing',
      message: 'a GPU; install one with its driver and container toolkit',
      test: script(driver === '' ? `${HAS_NVIDIA} || [ -e /dev/kfd ]` : HAS_NVIDIA),
    }));
}

/** Docker refuses a limit that exceeds the node's processors. */
function processors({
  cpus = 0,
  cpuset = '0',
  deploy,
}: ServiceDefinition): readonly HostRequirement[] {
  const limit = Math.ceil(Number(deploy?.resources?.limits?.cpus ?? cpus));
  const count = Math.max(limit, ...cpuset.split(/[,-]/).map((each) => Number(each) + 1));
  if (!(count > 1)) return [];
  return [
    {
      code: 'cpus-missing',
      message: `${count} CPUs, but this node has fewer; reduce cpus or cpuset`,
      test: script('[ "$(grep -c "^cpu[0-9]" /proc/stat)" -ge "$1" ]', `${count}`),
    },
  ];
}

function securityProfiles(
  { security_opt: options = [] }: ServiceDefinition,
  settings: ComposeSettings,
): readonly HostRequirement[] {
  return options.flatMap((option) => {
    const [, kind, name] = /^(seccomp|apparmor)[:=](.+)/.exec(option) ?? [];
    if (name === undefined || ['unconfined', 'builtin', 'docker-default'].includes(name)) return [];
    return {
      code: 'profile-missing',
      message: `the ${kind ?? ''} profile ${name}, which is missing; install it on this node`,
      test:
        kind === 'seccomp'
          ? ['test', '-f', absolutePath(name, projectDirectory(settings))]
          : script(HAS_PROFILE, name),
    };
  });
}

function mountedImages(
  { volumes = [] }: ServiceDefinition,
  { engine }: ComposeSettings,
): readonly HostRequirement[] {
  return volumes
    .filter(({ type }) => type === 'image')
    .map(({ source = '' }) => ({
      code: 'image-missing',
      message: `the image ${source} for a mount; pull it on this node`,
      test: engineCommand(engine, 'image', 'inspect', '--', source),
    }));
}

/** Docker does not list a runtime that is named after its containerd shim, such as `io.containerd.kata.v2`. */
function dockerPlugins({
  logging = {},
  runtime = 'runc',
}: ServiceDefinition): readonly HostRequirement[] {
  const { driver = 'none' } = logging;
  const listed = (noun: string, name: string, range: string): HostRequirement => ({
    code: 'plugin-missing',
    message: `the ${noun} ${name}, which Docker does not have; install and enable it`,
    test: script(
      PRINTS_NAME,
      name,
      ...engineCommand('docker', 'info', '--format', `{{range ${range}}}{{println $name}}{{end}}`),
    ),
  });
  return [
    ...(BUILT_IN_LOGGERS.includes(driver)
      ? []
      : [listed('logging driver', driver, '$name := .Plugins.Log')]),
    ...(runtime === 'runc' || runtime.includes('.')
      ? []
      : [listed('runtime', runtime, '$name, $_ := .Runtimes')]),
  ];
}

/** Docker creates a VLAN interface such as `eth0.10` by itself. */
function parentInterfaces({ networks = {} }: Configuration): readonly HostRequirement[] {
  return Object.entries(networks).flatMap(([name, { driver_opts: options }]) => {
    const parent = options?.['parent'] ?? '';
    if (parent === '') return [];
    return {
      code: 'interface-missing',
      message: `network ${name} needs the interface ${parent}, which is missing; give it the same name on both nodes`,
      test: script('[ -e "/sys/class/net/$1" ] || [ -e "/sys/class/net/${1%.*}" ]', parent),
    };
  });
}

function script(text: string, ...words: readonly string[]): readonly string[] {
  return ['sh', '-c', text, 'sh', ...words];
}
