/** Decides which paths hold the settings of a service, from what the package manager knows about its programs. */

/** These belong to a package or to one host, however a service refers to them. Only `shared-files` can list them. */
const OF_THE_HOST = [
  /^\/(boot|dev|proc|run|sys|s?bin|lib\w*|usr(?!\/local\/)|var\/(log|cache|spool))(\/|$)/,
  /^\/etc(\/(ssl|pki)(\/tls)?(\/(certs|private))?)?$/,
  /^\/etc\/(ssl|pki\/tls)\/(cert\.pem|openssl\.cnf|certs\/ca-(bundle|certificates)\.)/,
  /^\/etc\/(alternatives|ca-certificates|corosync|crypttab|drbd|fstab|group|g?shadow|holdfast|hostid|hostname|hosts|iscsi|kubernetes|localtime|lvm|machine-id|mailname|netplan|network|NetworkManager|nsswitch|os-release|pam|passwd|pki\/ca-trust|resolv|security|ssh|sudoers|sysconfig\/network(-scripts)?|systemd\/network)(-|\.(allow|conf|d|deny))?(\/|$)/,
  /\/\.ssh(\/|$)|ssl-cert-snakeoil|\/localhost\.(crt|key)$|\.keytab$/,
];
/** Many packages put a file directly into one of these directories. */
const COMMON = /^(cron\..*|default|init|kernel|skel|sysconfig|systemd|udev|X11|xdg)$/;
const OPTIONS_FILE = /^\/etc\/(default|sysconfig)\/[^/]+$/;
const INTERPRETER = /^((ba|da|k|z|a)?sh|python|perl|ruby|node|nodejs|php|lua|java)[\d.]*$/;
const WRAPPER =
  /^(env|nice|ionice|nohup|setsid|timeout|stdbuf|taskset|chrt|flock|sudo|su|runuser|setpriv|start-stop-daemon)$/;
const NEVER_PACKAGED = /^\/(usr\/local|etc(?!\/init\.d\/)|home|root|run|srv|tmp|var)\//;
const CONTAINER_ENGINE = /^(docker|podman)(-compose)?$/;

/**
 * Prints the packages that own the paths in the arguments, and their entries in /etc. A program and its settings are
 * often in separate packages, so every installed package from the same source counts. The base system does not.
 */
export const LIST_PACKAGED_SETTINGS = String.raw`
for path; do
  real=$(readlink -f -- "$path") || real=$path
  set -- "$@" "$real" "/usr$path" "$(printf %s "$real" | sed 's|^/usr||')"
done
if command -v dpkg-query >/dev/null; then
  owners=$(LC_ALL=C dpkg-query --search -- "$@" 2>/dev/null | sed -n 's/^\([^ :]*\)[^ ]*: .*/\1/p')
  packages=$([ -z "$owners" ] ||
    dpkg-query --show --showformat='$'{Package}' $'{source:Package}' $'{binary:Package}' $'{Priority}' $'{Essential}'\n' |
    owners=$owners awk 'BEGIN { split(ENVIRON["owners"], list, "\n"); for (i in list) isOwner[list[i]] = 1 }
      / (required|important) | yes$/ { next }
      $1 in isOwner { isWanted[$2] = 1 }
      { source[$3] = $2 } END { for (name in source) if (source[name] in isWanted) print name, source[name] }')
  list='dpkg-query --listfiles'
elif command -v rpm >/dev/null; then
  sources=$(rpm --query --queryformat '%{SOURCERPM}\n' --file -- "$@" 2>/dev/null | grep '\.rpm$' |
    grep -Ev '^(bash|coreutils|systemd|util-linux)-[0-9]' || true)
  packages=$([ -z "$sources" ] ||
    rpm --query --all --queryformat '%{NAME} %{SOURCERPM}\n' | grep -F "$sources" | sed 's/-[^-]*-[^-]*$//')
  list='rpm --query --list'
else packages=; fi
if [ -n "$packages" ]; then
  printf '%s\n' $packages | sed 's/:.*//; s/^/package=/'
  $list $(printf '%s\n' "$packages" | cut -d ' ' -f 1) 2>/dev/null | sed -n 's|^/etc/|entry=&|p'
fi`;

export function isHostFile(path: string): boolean {
  return OF_THE_HOST.some((pattern) => pattern.test(path));
}

export function isInterpreter(program: string): boolean {
  return INTERPRETER.test(nameOf(program));
}

/** Returns true for a program that runs one of its arguments. */
export function isWrapper(program: string): boolean {
  return WRAPPER.test(nameOf(program));
}

/** The package of a program that runs other programs says nothing about the service. */
export function identifiesService(program: string): boolean {
  return !isInterpreter(program) && !isWrapper(program) && !CONTAINER_ENGINE.test(nameOf(program));
}

/** Returns false for a unit or program in a place where only an administrator puts one. */
export function mayBePackaged(path: string): boolean {
  return !NEVER_PACKAGED.test(path);
}

/**
 * Returns the directories and files that hold the settings of the packages, given the output of
 * `LIST_PACKAGED_SETTINGS`. An installation script may create a directory that is named after the
 * package, so some of the paths may not exist.
 */
export function packagedSettings(
  packages: readonly string[],
  entries: readonly string[],
): readonly string[] {
  const isLeaf = (entry: string): boolean => !entries.some((each) => each.startsWith(`${entry}/`));
  const owned = entries.flatMap((entry) => {
    if (OPTIONS_FILE.test(entry)) return entry;
    const [, , top = '', ...below] = entry.split('/');
    const isNamedAlike = packages.some((name) => stemOf(name) === stemOf(top));
    // A file further down, or in a directory such as logrotate.d, is usually a contribution to another program.
    const isOwn = below.length <= 1 && !top.endsWith('.d') && isLeaf(entry);
    return !COMMON.test(top) && (isNamedAlike || isOwn) ? `/etc/${top}` : [];
  });
  const created = packages
    .map((name) => name.replace(/-(common|daemon|server)$/, ''))
    .flatMap((name) => (COMMON.test(name) ? [] : `/etc/${name}`));
  return [...new Set([...owned, ...created])].filter((path) => !isHostFile(path)).sort();
}

/** `php8.4-fpm` and `php` have the same stem, as do `dnsmasq` and `dnsmasq.d`. */
function stemOf(name: string): string {
  return name.replace(/(\.d|[\d.]+(-.*)?)$/, '');
}

function nameOf(program: string): string {
  return program.slice(program.lastIndexOf('/') + 1);
}
