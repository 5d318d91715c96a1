#!/bin/bash
# Usage: image.sh SUITE [PACKAGE …]
#
# Downloads everything that the systemd hosts need, because tests have no network access: a Debian system, an apt
# repository from which the hosts can install the PACKAGEs, and the Node.js for holdfast-runtime. Uses the mirror that
# is configured on this machine, or HOLDFAST_DEBIAN_MIRROR. Skips what is already cached.
set -euo pipefail
umask 022
suite=$1
shift
here=$(dirname "$(readlink -f "$0")")
. "$here/../debian.sh"
cache=${HOLDFAST_HOSTS_CACHE:-/var/cache/holdfast-test-hosts}
image=$cache/images/$suite-$(sha256sum <"$here/image-packages" | cut -c 1-12)

build_root() {
  local root=$image/root.new
  bootstrap_debian "$suite" "$root" "$(xargs <"$here/image-packages")"
  chroot "$root" sh -ec 'useradd --create-home --shell /bin/bash --groups sudo anna; echo anna:tea | chpasswd'
  systemctl --quiet --root="$root" mask console-getty.service e2scrub_reap.service \
    {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim}.timer
  echo 'deb [trusted=yes] file:/srv/debian ./' >"$root/etc/apt/sources.list"
  sed -i 's/^hosts:.*/hosts: files/' "$root/etc/nsswitch.conf"
  # Each host creates its own identity when it first boots.
  rm -f "$root"/etc/{hostname,resolv.conf,ssh/ssh_host_*} "$root/var/lib/dbus/machine-id"
  mv "$root" "$image/root"
}

is_offered() {
  for package; do grep -qsxF "Package: $package" "$image/repository/Packages" || return 1; done
}

# Adds the packages to the repository, with those of their dependencies that the image lacks.
offer() {
  local work=$image/apt file name
  find_mirror
  rm -rf "$work"
  mkdir -p "$work"/{lists,archives}/partial "$work/empty" "$image/repository"
  echo "deb $mirror $suite main" >"$work/sources.list"
  local apt=(apt-get -qq -o "Dir::Cache=$work" -o "Dir::State=$work" -o "Dir::State::status=$image/root/var/lib/dpkg/status"
    -o "Dir::Etc::SourceList=$work/sources.list" -o "Dir::Etc::SourceParts=$work/empty" -o Acquire::Languages=none)
  "${apt[@]}" update --error-on=any
  "${apt[@]}" install --download-only --no-install-recommends "$@"
  # apt would decode the escaped colon of an epoch, and then not find the file.
  for file in "$work"/archives/*.deb; do
    name=${file##*/}
    mv "$file" "$image/repository/${name//%3a/.}"
  done
  (cd "$image/repository" && apt-ftparchive packages . >"$work/Packages")
  mv "$work/Packages" "$image/repository/"
  rm -rf "$work"
}

mkdir -p "$image"
exec 9>"$cache/images/lock"
flock 9
HOLDFAST_RUNTIME_CACHE=$cache/runtime node --input-type=module \
  --eval '(await import(process.argv[1])).fetchRuntime(process.argv[2])' \
  "$here/../../../../tools/build/runtime.mjs" "$(dpkg --print-architecture)"
[ -d "$image/root" ] || build_root
is_offered "$@" || offer "$@"
