/** Finds what could start or stop a guest outside the cluster, apart from libvirt's starts at boot. Only files are read. */
import { shellLine } from '@holdfast/base';
import { type GuestProblem, type GuestRunner, outputLines, scriptCommand } from './commands.ts';
import type { GuestDomain } from './domain.ts';

/** Prints `KIND:PATH[:LINE]`. The arguments are the guest's name and the quoted paths of its disks. */
const SURVEY = String.raw`name=$1; shift
[ ! -e "/etc/libvirt/qemu/$name.xml" ] || echo defined:
[ ! -e "/var/lib/libvirt/qemu/save/$name.save" ] || echo saved:
for disk; do grep -slF -e "$disk" /etc/libvirt/qemu/*.xml | sed 's/^/disk:/'; done
set -- /etc/systemd/system/*.wants/*.service /etc/systemd/system/*.requires/*.service
for timer in /etc/systemd/system/*.wants/*.timer; do
  timer=${'$'}{timer##*/}; set -- "$@" "/etc/systemd/system/${'$'}{timer%.timer}.service"
done
grep -sHIE '^[^#]*\bvirsh\b' "$@" /etc/rc.local /etc/crontab /etc/cron.*/* /var/spool/cron/* /var/spool/cron/crontabs/* | sed 's/^/job:/'`;

const CONTROL_COMMAND =
  /\bvirsh\b[^;&|#]*?\s(?:start|create|restore|shutdown|destroy|suspend|save|managedsave|migrate)\s([^;&|#]*)/g;

type Found = { readonly path: string; readonly line: string };

export async function findGuestManagers(
  run: GuestRunner,
  domain: GuestDomain,
  { allowsDefinition = false }: { readonly allowsDefinition?: boolean } = {},
): Promise<GuestProblem[]> {
  const { name } = domain;
  const disks = new Set(
    domain.disks.flatMap(({ path }) => (path === undefined ? [] : `='${path}'`)),
  );
  const lines = outputLines(await run(scriptCommand(SURVEY, name, ...disks))).map((line) =>
    line.split(':'),
  );
  const found = (kind: string): readonly Found[] =>
    lines
      .filter(([first]) => first === kind)
      .map(([, path = '', ...rest]) => ({ path, line: rest.join(':') }));
  const virsh = (...words: readonly string[]): string => shellLine('virsh', ...words, name);
  const undefine = virsh(
    'undefine',
    '--keep-nvram',
    ...(domain.tpmDirectory === undefined ? [] : ['--keep-tpm']),
  );
  return [
    ...report(
      'guest-managed-save',
      found('saved'),
      () =>
        `${name} has a managed save image, whose memory may not match its disks; discard it with ${virsh('managedsave-remove')}`,
    ),
    ...report(
      'guest-defined',
      allowsDefinition ? [] : found('defined'),
      () =>
        `${name} is also defined in libvirt, and could be started outside the cluster; run ${undefine}`,
    ),
    ...report(
      'guest-other-manager',
      found('disk').filter(
        ({ path, line }) => !`${path}${line && `:${line}`}`.endsWith(`/${name}.xml`),
      ),
      (path) => `the domain in ${path} uses a disk of ${name}; detach the disk from that domain`,
    ),
    ...report(
      'guest-other-manager',
      found('job').filter((job) => controls(job, domain)),
      (path) =>
        `${path} starts or stops ${name} with virsh; disable it, or make it use crm resource`,
    ),
  ];
}

function report(
  code: string,
  found: readonly Found[],
  describe: (path: string) => string,
): readonly GuestProblem[] {
  return [...new Set(found.map(({ path }) => describe(path)))].map((message) => ({
    code,
    message,
  }));
}

function controls({ path, line }: Found, { name, uuid }: GuestDomain): boolean {
  const instance = /@(.*)\.service$/.exec(path)?.[1] ?? '';
  return [...line.replace(/%i/gi, () => instance).matchAll(CONTROL_COMMAND)].some(
    ([, operands = '']) => {
      const words = ` ${operands.replace(/["'=\t]/g, ' ')} `;
      return [` ${name} `, ` ${uuid ?? name} `, `/${name}.xml `].some((each) =>
        words.includes(each),
      );
    },
  );
}
