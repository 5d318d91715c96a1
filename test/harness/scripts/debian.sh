# Sourced by the scripts that build Debian images.

# Sets $mirror to HOLDFAST_DEBIAN_MIRROR, or to the mirror that is configured on this machine.
find_mirror() {
  # shellcheck disable=SC2016
  mirror=${HOLDFAST_DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)}
  [ -z "$mirror" ] || return 0
  echo 'apt knows no Debian mirror: run apt-get update, or set HOLDFAST_DEBIAN_MIRROR' >&2
  exit 1
}

# Usage: bootstrap_debian SUITE DIRECTORY PACKAGES
bootstrap_debian() {
  find_mirror
  eval "$(apt-config shell http_proxy Acquire::http::Proxy)"
  rm -rf --one-file-system "$2"
  # The namespaces end the mounts and processes of an interrupted build.
  http_proxy=${http_proxy:-} unshare --mount --pid --uts --fork --kill-child --mount-proc \
    mmdebstrap --mode=root --variant=minbase --format=directory --dpkgopt=force-unsafe-io \
    --include="$3" "$1" "$2" "deb $mirror $1 main"
}
