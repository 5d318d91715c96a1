# Tests a disk that fills up during an upgrade. The previous version must keep running, and the error must state the fix.
fail() { echo "$*" >&2; exit 1; }
until_status() { for _ in {1..80}; do crm status 2>&1 | grep -q "$1" && return; sleep 0.25; done; fail "crm status never showed: $1"; }
lib=/usr/lib/holdfast

mkdir -p "$lib"
mount -t tmpfs -o size=400M,mode=755 tmpfs "$lib"
apt-get update -q
apt-get install -q -y holdfast=0.1.1-1

crm cluster init --node one --address 127.0.0.1 --fence manual || true
until_status 'one'
daemon="$($lib/folders daemons)"

# Increase the free space in steps, so that dpkg fails at a different point each time.
package="$(du -sk "$lib/package" | cut -f 1)"
for left in 0 64 $((package / 2)) $((package - 256)) $((package + 256)); do
  rm -f "$lib/fill"
  free="$(df -k --output=avail "$lib" | tail -1)"
  head -c "$((free - left))K" /dev/zero >"$lib/fill" || true
  if dpkg --install /srv/holdfast/holdfast_0.1.2-1_all.deb >/said 2>&1; then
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
dpkg --install /srv/holdfast/holdfast_0.1.2-1_all.deb
[ "$(crm --version)" = 0.1.2 ] || fail 'the upgrade cannot be made up for'
[ "$($lib/folders daemons)" = "$daemon" ] || fail 'the daemon has ended'
crm --force cluster stop
