#!/bin/bash
# Usage: compile.sh
#
# Compiles User-Mode Linux from the source package in Debian's backports, unless it is cached. Debian's own build of
# the stable kernel lacks the fast system call path and the IPv4 tables of nftables.
set -euo pipefail
umask 022
here=$(dirname "$(readlink -f "$0")")
. "$here/../debian.sh"
suite=trixie-backports
# The series with which the tests last ran. If the backports have dropped it, their newest is used.
series=7.2
cache=${HOLDFAST_HOSTS_CACHE:-/var/cache/holdfast-test-hosts}
kernel=$cache/images/kernel-$(sha256sum <"$here/config" | cut -c 1-12)
work=$kernel.new

download() {
  local package
  find_mirror
  mkdir -p "$work"/apt/{lists/partial,empty}
  echo "deb $mirror $suite main" >"$work/apt/sources.list"
  local options=(-qq -o "Dir::Cache=$work/apt" -o "Dir::State=$work/apt" -o Dir::State::status=/dev/null
    -o "Dir::Etc::SourceList=$work/apt/sources.list" -o "Dir::Etc::SourceParts=$work/apt/empty" -o Acquire::Languages=none)
  apt-get "${options[@]}" update --error-on=any
  apt-cache "${options[@]}" pkgnames linux-source- | sort -V >"$work/apt/offered"
  package=$(grep -xF "linux-source-$series" "$work/apt/offered" || tail -n 1 "$work/apt/offered")
  (cd "$work/apt" && apt-get "${options[@]}" download "$package")
  mkdir "$work/source"
  dpkg-deb --fsys-tarfile "$work"/apt/*.deb | tar -xO --wildcards '*/linux-source-*.tar.xz' |
    tar -xJ -C "$work/source" --strip-components=1 --exclude={'*/drivers/gpu/*.[ch]','*/sound/soc/*.[ch]','*.dts*','*.rst','*.yaml'}
}

compile() {
  local make=(make -s -j "$(nproc)" ARCH=um)
  cd "$work/source"
  cat arch/um/configs/x86_64_defconfig "$here/config" >.config
  "${make[@]}" olddefconfig 2>/dev/null
  if grep '^CONFIG_' "$here/config" | grep -vxFf .config; then
    echo "Linux $("${make[@]}" kernelversion) does not accept the options above; correct $here/config" >&2
    exit 1
  fi
  "${make[@]}" vmlinux modules
  "${make[@]}" modules_install INSTALL_MOD_PATH="$work" INSTALL_MOD_STRIP=1
  rm "$work"/lib/modules/*/build
  cp vmlinux "$work/linux"
}

mkdir -p "$cache/images"
exec 9>"$cache/images/kernel.lock"
flock 9
[ ! -d "$kernel" ] || exit 0
echo 'compiling User-Mode Linux, which takes about 25 minutes of CPU time'
rm -rf "$work"
download
compile
rm -rf "$work"/{apt,source}
mv "$work" "$kernel"
