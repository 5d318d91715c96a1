# Tests a disk that fills up during an upgrade. The previous version must keep running, and the error must state the fix.
fail() { echo "$*" >&2; exit 1; }
until_status() { for _ in {1..80}; do crm status 2>&1 | grep -q "$1" && return; sleep 0.25; done; fail "crm status never showed: $1"; }
lib=/usr/lib/holdfast

if [ "${1-}" != offline ]; then
  truncate -s 400M /small
  mkfs.ext4 -q -m 0 /small
  mkdir -p "$lib"
  mount -o loop /small "$lib"
  apt-get update -q
  apt-get install -q -y holdfast=0.1.1-1
  # The cluster uses a private loopback interface.
  exec unshare --net bash -euo pipefail "$0" offline
fi

ip link set lo up 2>/dev/null || true
crm cluster init --node one --address 127.0.0.1 --fence manual || true
until_status 'one'
daemon="$($lib/folders daemons)"

# Increase the free space in steps, so that dpkg fails at a different point each time.
package="$(du -sk "$lib/package" | cut -f 1)"
for left in 0 64 $((package / 2)) $((package - 256)) $((package + 256)); do
  rm -f "$lib/fill"
  free="$(df -k --output=avail "$lib" | tail -1)"
  # Write the data instead of preallocating it, because the filesystem needs some space for metadata.
  head -c "$((free - left))K" /dev/zero >"$lib/fill" || true
  if dpkg --install /packages/holdfast_0.1.2-1_all.deb >/said 2>&1; then
    echo "with $left KiB left it was installed"
    [ "$(crm --version)" = 0.1.2 ] || fail "installed, and crm is $(crm --version)"
    break
  fi
  echo "with $left KiB left:" && tail -4 /said
  grep -qi 'no space left\|free some disk space' /said || fail "the error does not give the reason: $(cat /said)"
  [ "$(crm --version)" = 0.1.1 ] || fail "crm is $(crm --version), half of an upgrade"
  [ "$($lib/folders daemons)" = "$daemon" ] || fail 'the daemon has ended'
  crm status >/dev/null || fail 'the daemon does not answer'
done
rm -f "$lib/fill"
dpkg --configure -a
dpkg --install /packages/holdfast_0.1.2-1_all.deb
[ "$(crm --version)" = 0.1.2 ] || fail 'the upgrade cannot be made up for'
[ "$($lib/folders daemons)" = "$daemon" ] || fail 'the daemon has ended'
crm --force cluster stop
