/** Examines whether a host could start a guest. Nothing is changed. */
import { hostInstallAdvice, LIVE_MIGRATION, sha256, shellLine } from '@holdfast/base';
import { formatXml, parseXml, type XmlElement } from '@holdfast/cib';
import {
  type GuestProblem,
  type GuestRunner,
  outputLines,
  scriptCommand,
  virshCommand,
} from './commands.ts';
import type { GuestDomain } from './domain.ts';
import { elementsAt, valueAt, valuesAt } from './elements.ts';
import { networkProblems } from './networks.ts';

type Identity = { readonly name: string; readonly digest: string; readonly basis: string };

export type GuestHostReport = {
  readonly problems: readonly GuestProblem[];
  /** The paths that must exist. The caller checks them, because another resource may mount them. */
  readonly files: readonly string[];
  /** These must be equal on both hosts for a live migration. */
  readonly migrationIdentities: readonly Identity[];
};

const HOST_CPU_MODES = ['host-passthrough', 'host-model', 'maximum'];
const HOST_FILES = [
  'os/loader',
  'devices/rng/backend',
  'devices/graphics/gl@rendernode',
  'devices/video/model/acceleration@rendernode',
  'devices/interface/script@path',
];
const PINS = [
  ['CPU', 'cpu', ['vcpu@cpuset', 'cputune/*@cpuset']],
  ['NUMA node', 'node', ['numatune/*@nodeset']],
] as const;
const HYPERVISOR_OPTIONS = [
  ['--virttype', '@type'],
  ['--arch', 'os/type@arch'],
  ['--machine', 'os/type@machine'],
] as const;

export async function examineGuestHost(
  run: GuestRunner,
  domain: GuestDomain,
): Promise<GuestHostReport> {
  const { xml } = domain;
  const files = [...new Set([...domain.files, ...hostFiles(xml), ...logDirectories(xml)])];
  const reached = await run(virshCommand('uri'));
  if (!reached.ok) {
    const message = `libvirt is not available; check that libvirtd or virtqemud is installed and enabled (${reached.fault})`;
    return { files, migrationIdentities: [], problems: [{ code: 'libvirt-unavailable', message }] };
  }
  const [hypervisor, ...others] = await Promise.all([
    examineHypervisor(run, xml),
    networkProblems(run, domain),
    objectProblems(run, xml),
    tpmProblems(run, xml),
    pinningProblems(run, xml),
  ]);
  return { ...hypervisor, files, problems: [...hypervisor.problems, ...others.flat()] };
}

export async function missingGuestFiles(
  run: GuestRunner,
  paths: readonly string[],
): Promise<GuestProblem[]> {
  if (paths.length === 0) return [];
  const code = 'guest-file-missing';
  const missing = await run(
    scriptCommand('for path; do [ -e "$path" ] || printf "%s\\n" "$path"; done', ...paths),
  );
  if (!missing.ok)
    return [{ code, message: `cannot examine ${paths.join(', ')}: ${missing.fault}` }];
  return outputLines(missing).map((path) => ({
    code,
    message: `${path} does not exist; ${missingFileFix(path)}`,
  }));
}

function missingFileFix(path: string): string {
  if (path.startsWith('/usr/share/')) return 'install the package that contains it';
  return `${path.startsWith('/dev/') ? 'add the device' : 'copy it'} to this host, or remove it from the guest's definition`;
}

function hostFiles(xml: XmlElement): readonly string[] {
  return HOST_FILES.flatMap((path) => valuesAt(xml, path)).filter((file) =>
    /^\/(?!dev\/u?random$)/.test(file),
  );
}

function logDirectories(xml: XmlElement): readonly string[] {
  const outputs = elementsAt(xml, 'devices/*').filter((each) => valueAt(each, '@type') === 'file');
  return [
    ...outputs.flatMap((each) => valuesAt(each, 'source@path')),
    ...valuesAt(xml, 'devices/*/log@file'),
  ].flatMap((path) => path.replace(/\/[^/]*$/, '') || []);
}

async function examineHypervisor(
  run: GuestRunner,
  xml: XmlElement,
): Promise<Omit<GuestHostReport, 'files'>> {
  const output = await run(
    virshCommand('domcapabilities', ...hypervisorOptions(xml, '--emulatorbin')),
  );
  const parsed = parseXml(output.ok ? output.value : '');
  if (!parsed.ok) {
    const problem = await explainUnsupported(
      run,
      xml,
      output.ok ? parsed.fault.what : output.fault,
    );
    return { problems: [problem], migrationIdentities: [] };
  }
  return {
    problems: [
      ...(await capabilityProblems(run, xml, parsed.value)),
      ...(await cpuProblems(run, xml)),
    ],
    migrationIdentities: migrationIdentities(xml, parsed.value),
  };
}

function hypervisorOptions(xml: XmlElement, emulatorOption: string): readonly string[] {
  return [...HYPERVISOR_OPTIONS, [emulatorOption, 'devices/emulator'] as const].flatMap(
    ([option, path]) => valuesAt(xml, path).map((value) => `${option}=${value}`),
  );
}

async function explainUnsupported(
  run: GuestRunner,
  xml: XmlElement,
  reason: string,
): Promise<GuestProblem> {
  const worksWithout = async (omitted: RegExp): Promise<boolean> => {
    const options = hypervisorOptions(xml, '--emulatorbin').filter((each) => !omitted.test(each));
    return (await run(virshCommand('domcapabilities', ...options))).ok;
  };
  if (await worksWithout(/^--machine/))
    return {
      code: 'guest-machine-type',
      message: `QEMU does not support the machine type ${valueAt(xml, 'os/type@machine') ?? ''}; install the same QEMU version on both nodes`,
    };
  if (await worksWithout(/^--(machine|virttype=kvm)/))
    return {
      code: 'guest-kvm',
      message:
        "KVM is not available; enable virtualization in the host's firmware, and check that /dev/kvm exists",
    };
  return {
    code: 'guest-emulator',
    message: `${valueAt(xml, 'devices/emulator') ?? 'QEMU'} is not usable; install QEMU (${reason})`,
  };
}

async function capabilityProblems(
  run: GuestRunner,
  xml: XmlElement,
  capabilities: XmlElement,
): Promise<readonly GuestProblem[]> {
  const problems: GuestProblem[] = [];
  const [count, limit] = [Number(valueAt(xml, 'vcpu')), Number(valueAt(capabilities, 'vcpu@max'))];
  if (count > limit)
    problems.push({
      code: 'guest-cpu',
      message: `the guest has ${count} CPUs, but the host supports ${limit}; reduce <vcpu>`,
    });
  const mode = cpuMode(capabilities, valueAt(xml, 'cpu@mode'));
  if (mode !== undefined && valueAt(mode, '@supported') === 'no')
    problems.push({
      code: 'guest-cpu',
      message: `the host does not support the CPU mode ${valueAt(mode, '@name') ?? ''}; choose a named CPU model`,
    });
  if (
    valueAt(xml, 'os@firmware') === 'efi' &&
    !valuesAt(capabilities, 'os/enum/value').includes('efi')
  )
    problems.push({
      code: 'guest-firmware',
      message: `libvirt finds no UEFI firmware; ${await hostInstallAdvice(run, 'uefi')}`,
    });
  for (const [device, path] of [
    ['graphics', '@type'],
    ['video', 'model@type'],
  ] as const) {
    const supported = valuesAt(capabilities, `devices/${device}/enum/value`);
    for (const type of elementsAt(xml, `devices/${device}`).flatMap((each) => valuesAt(each, path)))
      if (!supported.includes(type))
        problems.push({
          code: 'guest-emulator',
          message: `QEMU does not support the ${device} type ${type}; install the same QEMU packages on both nodes`,
        });
  }
  return problems;
}

function cpuMode(capabilities: XmlElement, name: string | undefined): XmlElement | undefined {
  return elementsAt(capabilities, 'cpu/mode').find((each) => valueAt(each, '@name') === name);
}

/** With check='none', which is the default under emulation, a guest starts even if the host lacks features. */
async function cpuProblems(run: GuestRunner, xml: XmlElement): Promise<readonly GuestProblem[]> {
  const [cpu] = elementsAt(xml, 'cpu');
  const model = valueAt(xml, 'cpu/model');
  if (
    cpu === undefined ||
    model === undefined ||
    HOST_CPU_MODES.includes(valueAt(cpu, '@mode') ?? '')
  )
    return [];
  const check = valueAt(cpu, '@check') ?? (valueAt(xml, '@type') === 'qemu' ? 'none' : 'partial');
  const compare = virshCommand(
    'hypervisor-cpu-compare',
    '/dev/stdin',
    '--error',
    ...hypervisorOptions(xml, '--emulator'),
  );
  const compared = await run(
    scriptCommand('cpu=$1; shift; printf %s "$cpu" | "$@"', formatXml(cpu), ...compare),
  );
  if (compared.ok || (check === 'none' && !/unknown cpu/i.test(compared.fault))) return [];
  return [
    {
      code: 'guest-cpu',
      message: `the host cannot provide the CPU model ${model}; choose a model that virsh domcapabilities lists as usable on both nodes (${compared.fault})`,
    },
  ];
}

function migrationIdentities(xml: XmlElement, capabilities: XmlElement): readonly Identity[] {
  const identities: Identity[] = [];
  const basis = LIVE_MIGRATION;
  const mode = valueAt(xml, 'cpu@mode') ?? '';
  const host = cpuMode(capabilities, 'host-model');
  if (HOST_CPU_MODES.includes(mode) && host !== undefined) {
    const features = elementsAt(host, 'feature').map((each) =>
      [valueAt(each, '@name'), valueAt(each, '@policy')].join(),
    );
    const digest = sha256(
      JSON.stringify([valueAt(host, 'vendor'), valueAt(host, 'model'), features.sort()]),
    );
    identities.push({ name: `the host's CPU model (cpu mode='${mode}')`, digest, basis });
  }
  const machine = valueAt(capabilities, 'machine') ?? '';
  if (machine !== valueAt(xml, 'os/type@machine'))
    identities.push({ name: "the version of QEMU's machine type", digest: sha256(machine), basis });
  return identities;
}

async function pinningProblems(
  run: GuestRunner,
  xml: XmlElement,
): Promise<readonly GuestProblem[]> {
  const highest = (list: string): number =>
    Math.max(...(list.match(/(?<![\d^])\d+/g) ?? []).map(Number));
  const problems: GuestProblem[] = [];
  for (const [kind, directory, paths] of PINS) {
    const pinned = highest(paths.flatMap((path) => valuesAt(xml, path)).join());
    if (pinned <= 0) continue;
    const online = await run(['cat', `/sys/devices/system/${directory}/online`]);
    if (online.ok && pinned > highest(online.value))
      problems.push({
        code: 'guest-cpu',
        message: `the guest is pinned to ${kind} ${pinned}, but the host has only ${online.value.trim()}; change its ${directory}set`,
      });
  }
  return problems;
}

async function tpmProblems(run: GuestRunner, xml: XmlElement): Promise<readonly GuestProblem[]> {
  if (!valuesAt(xml, 'devices/tpm/backend@type').includes('emulator')) return [];
  const found = await run(scriptCommand('command -v swtpm && command -v swtpm_setup'));
  return found.ok
    ? []
    : [
        {
          code: 'guest-tpm',
          message: `the TPM emulator is missing; ${await hostInstallAdvice(run, 'tpm')}`,
        },
      ];
}

async function objectProblems(run: GuestRunner, xml: XmlElement): Promise<readonly GuestProblem[]> {
  const secrets = [
    'tpm/backend/encryption@secret',
    'disk/*/secret@uuid',
    'disk/source/*/secret@uuid',
  ];
  const objects = [
    ...valuesAt(xml, 'devices/interface/filterref@filter').map(
      (name) => ['nwfilter', name] as const,
    ),
    ...valuesAt(xml, 'devices/disk/source@pool').map((name) => ['pool', name] as const),
    ...secrets
      .flatMap((path) => valuesAt(xml, `devices/${path}`))
      .map((name) => ['secret', name] as const),
  ];
  const problems: GuestProblem[] = [];
  for (const [kind, name] of objects) {
    if ((await run(virshCommand(`${kind}-dumpxml`, '--', name))).ok) continue;
    const dump = shellLine('virsh', `${kind}-dumpxml`, name);
    problems.push({
      code: 'guest-object-missing',
      message: `libvirt has no ${kind} ${name}; copy it from the other node with ${dump} and virsh ${kind}-define`,
    });
  }
  return problems;
}
