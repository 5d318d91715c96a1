// Lays out the files of the packages holdfast and holdfast-runtime, for every package format.
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { installManual } from '../manual/install.mjs';
import { fetchRuntime } from '../runtime.mjs';
import { ROOT } from '../workspaces.mjs';
import { digest, filesBelow, put, read, run, template } from './files.mjs';

const SCRIPTS = [
  'after-stop',
  'commands',
  'folders',
  'guard-containers',
  'guard-guests',
  'lifecycle',
  'may-start',
  'mount-points',
  'owns-host',
  'remove-guards',
];

/** Returns a directory name derived from the version and a hash of the content; see packaging/common/folders. */
function directoryName(bundle, version) {
  const content = filesBelow(bundle).map(
    (path) => path.slice(bundle.length) + digest('sha256', path),
  );
  const hash = createHash('sha256').update(content.join('\n')).digest('hex');
  return `${version}-${hash.slice(0, 8)}`;
}

/**
 * Generates manual pages and completion scripts from the command tables. Files named crm would conflict with the
 * crmsh package, so the `commands` script creates them as links.
 */
function putReference(directory, { zshDirectory }) {
  const share = join(directory, 'usr/share');
  const pages = join(share, 'man/man8');
  run(process.execPath, ['tools/build/reference.mjs', '--man', pages, '--completion', share]);
  rmSync(join(share, 'bash-completion/completions/crm'));
  renameSync(join(share, 'zsh/vendor-completions'), join(share, 'zsh', zshDirectory));
  renameSync(join(pages, 'crm.8'), join(pages, 'holdfast-crm.8'));
  for (const name of readdirSync(pages)) {
    put(join(pages, `${name}.gz`), gzipSync(readFileSync(join(pages, name)), { level: 9 }));
    rmSync(join(pages, name));
  }
}

function putBundle(bundle, version) {
  if (version === undefined) {
    run(process.execPath, ['tools/build/prepare.mjs']);
    const isCache = (path) => path === join(ROOT, 'build/cache');
    cpSync(join(ROOT, 'build'), bundle, {
      recursive: true,
      // Otherwise the copied links would point into this checkout.
      verbatimSymlinks: true,
      filter: (path) => !isCache(path),
    });
  } else run(process.execPath, ['tools/build/bundle.mjs', '--to', bundle, '--version', version]);
  for (const path of filesBelow(bundle)) if (path.endsWith('.map')) rmSync(path);
}

function putSystemFiles(directory, { settingsDirectory, hooks = {} }) {
  const copy = (name, path) => put(join(directory, path), read(`packaging/${name}`));
  const list = (name) => readdirSync(join(ROOT, 'packaging', name));
  for (const unit of list('common').filter((name) => /\.(service|timer)$/.test(name)))
    copy(`common/${unit}`, `usr/lib/systemd/system/${unit}`);
  for (const unit of ['corosync', 'corosync-qdevice', 'pacemaker', 'sbd'])
    copy(
      'common/other-cluster-manager.conf',
      `usr/lib/systemd/system/${unit}.service.d/holdfast.conf`,
    );
  // These follow an administrator's drop-ins, which may reset ExecStartPre=.
  const guard = (unit) => `usr/lib/systemd/system/${unit}.service.d/zzz-boot-holdfast.conf`;
  copy('common/guard-containers.conf', guard('docker'));
  for (const unit of ['libvirtd', 'virtqemud', 'libvirt-guests'])
    copy('common/guard-guests.conf', guard(unit));
  for (const name of ['holdfast', 'holdfast-arbiter'])
    copy(`common/${name}.default`, `${settingsDirectory}/${name}`);
  copy('common/holdfast.logrotate', 'etc/logrotate.d/holdfast');
  copy('common/needrestart.conf', 'etc/needrestart/conf.d/holdfast.conf');
  for (const [name, path] of Object.entries(hooks)) copy(name, path);
  for (const name of list('firewalld'))
    copy(`firewalld/${name}`, `usr/lib/firewalld/services/${name}`);
  for (const name of list('monitoring'))
    copy(`monitoring/${name}`, `usr/share/holdfast/monitoring/${name}`);
}

/** Returns the words for the templates of the package. */
export function stageHoldfast(directory, options, format) {
  const version = options.version ?? JSON.parse(read('packages/base/package.json')).version;
  const lib = join(directory, 'usr/lib/holdfast');
  const bundle = join(lib, 'package');
  putBundle(bundle, options.version);
  // `current` is created when the package is configured; see packaging/common/folders.
  symlinkSync('current/bin', join(lib, 'bin'));
  const words = { ...format.scriptWords, FOLDER: directoryName(bundle, version) };
  for (const script of SCRIPTS) put(join(lib, script), template(`common/${script}`, words), 0o755);
  mkdirSync(join(directory, 'usr/sbin'));
  for (const [command, program] of [
    ['holdfast-crm', 'crm'],
    ['holdfast', 'holdfast'],
    ['holdfastd', 'holdfastd'],
  ])
    symlinkSync(`../lib/holdfast/current/sbin/${program}`, join(directory, 'usr/sbin', command));
  putSystemFiles(directory, format);
  putReference(directory, format);
  const doc = join(directory, 'usr/share/doc/holdfast');
  const licenses = readFileSync(join(bundle, 'licenses.txt'), 'utf8');
  put(join(doc, 'copyright'), `${format.copyright}\n${licenses}`);
  put(join(doc, 'changelog.gz'), gzipSync(read('CHANGELOG.md'), { level: 9 }));
  installManual(doc);
  // dpkg and rpm sort `1.0.0~rc.1` before `1.0.0`, and treat a hyphen as the start of the package's revision.
  const VERSION = version.replaceAll('-', '~');
  return {
    VERSION,
    ARCHITECTURE: 'all',
    REFUSE_SKIP: template('common/refuse-skip', { VERSION }).trimEnd(),
  };
}

/** Returns the words for the templates of the package. */
export function stageRuntime(directory, { architecture }) {
  const runtime = fetchRuntime(architecture);
  const place = join(directory, 'usr/lib/holdfast/runtime/bin');
  mkdirSync(place, { recursive: true });
  cpSync(join(runtime.folder, 'bin/node'), join(place, 'node'));
  cpSync(join(runtime.folder, 'LICENSE'), join(dirname(place), 'LICENSE'));
  put(
    join(directory, 'usr/share/doc/holdfast-runtime/copyright'),
    template('common/holdfast-runtime.copyright'),
  );
  return {
    VERSION: runtime.version,
    ARCHITECTURE: architecture,
    REFUSE_IF_IN_USE: template('common/runtime-in-use'),
  };
}
