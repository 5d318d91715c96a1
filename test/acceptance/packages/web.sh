# Runs the packaged web process as its own user, and checks the files that the package installs for it.
fail() { echo "$*" >&2; exit 1; }

apt-get update -q
apt-get install -q -y --no-install-recommends holdfast

systemd-analyze verify --man=no holdfast-web.service || fail 'systemd rejects the unit'
[ "$(systemctl is-enabled holdfast-web.service)" = disabled ] || fail 'the unit is enabled by default'
for file in alerts.yml grafana.json grafana-fleet.json; do
  [ -s "/usr/share/holdfast/monitoring/$file" ] || fail "$file is missing"
done
setpriv --reuid holdfast-web --regid holdfast-web --clear-groups holdfast web && code=0 || code=$?
[ "$code" = 78 ] || fail "before crm web enable, the process exited with $code"

install -d /etc/holdfast
cat >/etc/holdfast/corosync.conf <<END
totem {
  version: 2
  cluster_name: packages
  transport: udpu
}
nodelist {
  node {
    ring0_addr: 127.0.0.1
    name: one
    nodeid: 1
  }
}
quorum {
  provider: corosync_votequorum
}
END
systemctl start holdfast
for _ in {1..80}; do crm status 2>&1 | grep -q 'Online: \[ one \]' && break; sleep 0.25; done
crm web enable
crm web enable --json | grep '"changed": false' || fail 'a repeated crm web enable changed something'
[ "$(stat -c %U "/proc/$(systemctl show -P MainPID holdfast-web)")" = holdfast-web ] || fail 'the process has another user'
! setpriv --reuid holdfast-web --regid holdfast-web --clear-groups crm status || fail 'its user can use the shell'
curl -fsS http://127.0.0.1:9664/health/node
curl -fsS http://127.0.0.1:9664/metrics | grep -x 'holdfast_up 1'

site=https://127.0.0.1:7630
request() { curl -fsS --cacert /etc/holdfast-web/certificate.pem -b /run/cookies -c /run/cookies "$@"; }
link="$(crm web login)"
request -o /dev/null "$site/app.js"
request -H "Origin: $site" --json "{\"token\":\"${link##*=}\"}" "$site/api/login"
# This page is computed in a worker thread, which has its own file in the bundle.
request "$site/api/configuration" | grep 'node 1: one' || fail 'the configuration page is empty'
crm web disable
! curl -s http://127.0.0.1:9664/health/node || fail 'the process is still running'
