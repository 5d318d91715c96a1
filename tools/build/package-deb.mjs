// `npm run package:deb`: builds the Debian packages holdfast and holdfast-runtime in `dist`. Requires only dpkg-deb.
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { runPackageCommand } from './packages/command.mjs';
import { digest, filesBelow, put, run, template } from './packages/files.mjs';
import { ROOT } from './workspaces.mjs';

const TEMPLATES = join(ROOT, 'packaging/debian');

function putChangelog({ directory, name, date }, words) {
  const text = `${name} (${words.VERSION}) unstable; urgency=medium

  * New release.

 -- ${words.MAINTAINER}  ${date.toUTCString().replace('GMT', '+0000')}
`;
  const place = join(directory, 'usr/share/doc', name);
  put(join(place, 'changelog.Debian.gz'), gzipSync(text, { level: 9 }));
}

/** Adds the control files to the package tree in `directory`, and builds the package. */
function pack(staged) {
  const { directory, name, target, isCompressed } = staged;
  const words = { ...staged.words, VERSION: `${staged.words.VERSION}-1` };
  putChangelog(staged, words);
  put(
    join(directory, 'usr/share/lintian/overrides', name),
    template(`debian/${name}.lintian-overrides`),
  );
  const files = filesBelow(directory);
  const control = join(directory, 'DEBIAN');
  const size = files.reduce((sum, path) => sum + Math.ceil(statSync(path).size / 1024), 0);
  const all = { ...words, SIZE: size };
  put(join(control, 'control'), template(`debian/${name}.control`, all));
  for (const script of ['preinst', 'postinst', 'prerm', 'postrm'])
    if (existsSync(join(TEMPLATES, `${name}.${script}`)))
      put(join(control, script), template(`debian/${name}.${script}`, words), 0o755);
  if (existsSync(join(TEMPLATES, `${name}.triggers`)))
    put(join(control, 'triggers'), template(`debian/${name}.triggers`));
  const settings = files
    .map((path) => path.slice(directory.length))
    .filter((path) => path.startsWith('/etc/'));
  if (settings.length > 0) put(join(control, 'conffiles'), `${settings.join('\n')}\n`);
  const sums = files.map((path) => `${digest('md5', path)}  ${path.slice(directory.length + 1)}\n`);
  put(join(control, 'md5sums'), sums.join(''));
  const made = join(target, `${name}_${words.VERSION}_${words.ARCHITECTURE}.deb`);
  const compression = isCompressed ? '-Zgzip' : '-Znone';
  run('dpkg-deb', ['--root-owner-group', compression, '--build', directory, made]);
  return made;
}

runPackageCommand({
  name: 'deb',
  program: 'dpkg-deb',
  settingsDirectory: 'etc/default',
  hooks: {
    'debian/dpkg.cfg': 'etc/dpkg/dpkg.cfg.d/holdfast',
    'debian/apt.conf': 'etc/apt/apt.conf.d/80holdfast',
  },
  zshDirectory: 'vendor-completions',
  copyright: template('debian/holdfast.copyright'),
  scriptWords: {
    DAEMON_DIRECTORIES: '/usr/lib/pacemaker',
    DIVERSIONS: template('debian/diversions'),
    RETRY: 'dpkg --configure -a',
  },
  pack,
});
