#!/usr/bin/env bash
# Usage: minimal-host.sh OUTPUT_DIRECTORY COMMAND [ARGUMENT …]
#
# Runs a command in the checkout as an unprivileged user, on a root filesystem that has only Debian's
# essential packages and Node.js: no Python, no peers, and no third-party cases. The checkout is read-only.
# The command can write its results to /output, which is OUTPUT_DIRECTORY. Needs root and dpkg.
set -euo pipefail
USER_ID=4321

if [ -z "${HOLDFAST_MINIMAL_ROOT:-}" ]; then
  HOLDFAST_MINIMAL_ROOT=$(mktemp -d)
  export HOLDFAST_MINIMAL_ROOT
  # Everything is mounted inside the new namespace, so the directory stays empty out here.
  trap 'rmdir "$HOLDFAST_MINIMAL_ROOT"' EXIT
  unshare --mount --net --pid --fork --kill-child bash "$0" "$@"
  exit
fi

root=$HOLDFAST_MINIMAL_ROOT
output=$1
shift
checkout=$(cd "$(dirname "$0")/../.." && pwd)
node=$(readlink -f "$(command -v node)")
npm=$(dirname "$(dirname "$(readlink -f "$(command -v npm)")")")

# Prints the essential packages and everything that they depend on.
essential_packages() {
  dpkg-query -W -f '${Package}\t${Essential}\t${Pre-Depends},${Depends}\n' | awk -F '\t' '
    function visit(name,   count, parts, i) {
      if (!(name in depends) || seen[name]++) return
      print name
      count = split(depends[name], parts, ",")
      for (i = 1; i <= count; i++) if (match(parts[i], /[^ :|]+/)) visit(substr(parts[i], RSTART, RLENGTH))
    }
    { depends[$1] = $3; if ($2 == "yes") essential[$1] }
    END { for (name in essential) visit(name) }'
}

host_files() {
  essential_packages | xargs dpkg-query -L | grep '^/' | grep -vE '^/usr/share/(doc|info|locale|man)/'
  # Shared libraries of Node.js, with the files that their links point to.
  ldd "$node" | grep -oE '/[^ ]+' | while read -r library; do
    printf '%s\n' "$library" "$(readlink -f "$library")"
  done
}

mount -t tmpfs -o mode=755 tmpfs "$root"
mkdir -p "$root"/{dev,proc,sys,etc,output,run,opt/npm,usr/local/bin,home/tester/holdfast}
mkdir -m 1777 "$root/tmp"
for name in bin sbin lib lib64; do
  [ ! -L "/$name" ] || { mkdir -p "$root/usr/$name" && ln -s "usr/$name" "$root/$name"; }
done
host_files | sort -u | while read -r path; do
  [ -d "$path" ] || [ ! -e "$path" ] || printf '%s\n' "${path#/}"
done | tar -C / --no-recursion -cf - -T - | tar -C "$root" --keep-directory-symlink -xf -

cp "$node" "$root/usr/local/bin/node"
mount --bind -o ro "$npm" "$root/opt/npm"
ln -s /opt/npm/bin/npm-cli.js "$root/usr/local/bin/npm"
# Debian's own Node.js and npm keep their JavaScript modules here.
[ ! -d /usr/share/nodejs ] || cp -a --parents /usr/share/nodejs "$root"

printf 'root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\ntester:x:%s:%s::/home/tester:/bin/sh\n' \
  $USER_ID $USER_ID >"$root/etc/passwd"
printf 'root:x:0:\nnogroup:x:65534:\ntester:x:%s:\n' $USER_ID >"$root/etc/group"
printf '127.0.0.1 localhost %s\n::1 localhost\n' "$(uname -n)" >"$root/etc/hosts"
chown $USER_ID:$USER_ID "$root/home/tester" "$output"

mount --rbind /dev "$root/dev"
mount --rbind /sys "$root/sys"
mount -t proc proc "$root/proc"
mount --bind "$output" "$root/output"
mkdir -p "$checkout/.tap"
mount --bind -o ro "$checkout" "$root/home/tester/holdfast"
# tap creates the temporary directories of tests here.
mount -t tmpfs tmpfs "$root/home/tester/holdfast/.tap"
[ ! -d "$checkout/.peers" ] || mount -t tmpfs tmpfs "$root/home/tester/holdfast/.peers"
ip link set lo up

# This shell remains as PID 1 and reaps orphans.
chroot --userspec=$USER_ID:$USER_ID --groups=$USER_ID "$root" \
  env -i -C /home/tester/holdfast HOME=/home/tester PATH=/usr/local/bin:/usr/bin:/bin \
  NO_UPDATE_NOTIFIER=1 "$@"
exit
