#!/bin/bash
# Usage: start-engine.sh docker|podman|libvirt
#
# Starts an engine on a test host. With its own kernel, the host keeps Debian's configuration. Otherwise its /proc/sys
# is read-only and its cgroups have no controllers. Containers then still have their systemd scopes, which decide what
# happens to them during a shutdown.
set -euo pipefail
put() { install -D -m "${2:-644}" <(cat) "$1"; }
if [ -d /run/test-host ]; then
  put_if_nested() { cat >/dev/null; }
elif [ "$(systemd-detect-virt --container)" = systemd-nspawn ] && [ ! -w /proc/sys/kernel/panic ]; then
  put_if_nested() { put "$@"; }
else
  echo 'start-engine.sh runs only on a test host' >&2
  exit 2
fi

# A nested engine has neither keyrings nor BPF device filters, so runc must do without them, as it does in rootless mode.
# In that mode it asks the session bus for the container's scope, so it is given the host's system bus.
put_if_nested /usr/local/sbin/nested-runc 755 <<'END'
#!/bin/bash
words=() previous=
for word; do
  if [ "$previous" = --bundle ]; then
    spec=$(jq 'del(.linux.resources, .linux.sysctl, .process.oomScoreAdj, .process.rlimits)' "$word/config.json")
    echo "$spec" >"$word/config.json"
  fi
  words+=("$word")
  [ "$word" != create ] || words+=(--no-new-keyring)
  previous=$word
done
DBUS_SESSION_BUS_ADDRESS=unix:path=/run/dbus/system_bus_socket exec runc --rootless=true "${words[@]}"
END

# The first host creates the image, so that it has the same ID on all hosts. File locks would not cross kernels.
load_image() {
  local saved=/srv/share/shop-$1.tar
  if mkdir "$saved.claim" 2>/dev/null; then
    create_image "$1" "$saved.new"
    mv "$saved.new" "$saved"
  else
    timeout 300 sh -c 'until [ -e "$0" ]; do sleep 0.5; done' "$saved"
    "$1" load --input "$saved"
  fi
}

# The application serves /data on port 8080, logs its starts and clean stops there, and fails if /data/broken exists.
create_image() {
  put /tmp/image/bin/app 755 <<'END'
#!/bin/sh
mkdir -p /data; cd /data
[ ! -e broken ] || exit 1
echo "start $(hostname)" >>log
trap 'sleep 1; echo "stop $(hostname)" >>log; exit 0' TERM
httpd -f -p "${PORT:-8080}" &
wait $!
END
  cp /usr/bin/busybox /tmp/image/bin/
  # The chroot of rust-coreutils fails in this minimal root directory.
  busybox chroot /tmp/image /bin/busybox --install -s /bin
  tar -C /tmp/image -cf /root/image.tar .
  "$1" import --change 'CMD ["/bin/app"]' /root/image.tar localhost/shop:1
  "$1" save --output "$2" localhost/shop:1
}

case $1 in
  docker)
    put_if_nested /etc/docker/daemon.json <<'END'
{ "storage-driver": "vfs", "bridge": "none", "iptables": false, "ip6tables": false, "ip-forward": false,
  "default-runtime": "nested", "runtimes": { "nested": { "path": "/usr/local/sbin/nested-runc" } } }
END
    for unit in docker containerd; do
      printf '[Service]\nExecStartPre=\nOOMScoreAdjust=0\n' | put_if_nested /etc/systemd/system/$unit.service.d/nested.conf
    done
    systemctl daemon-reload
    systemctl enable --quiet --now containerd docker.socket docker
    load_image docker
    ;;
  podman)
    printf '[storage]\ndriver = "vfs"\ngraphroot = "/var/lib/containers/storage"\nrunroot = "/run/containers/storage"\n' |
      put_if_nested /etc/containers/storage.conf
    put_if_nested /etc/containers/containers.conf <<'END'
[containers]
netns = "host"
utsns = "host"
pids_limit = 0
default_sysctls = []
[engine]
runtime = "runc"
[engine.runtimes]
runc = ["/usr/local/sbin/nested-runc"]
END
    systemctl enable --quiet --now podman.socket
    load_image podman
    ;;
  libvirt)
    put_if_nested /etc/libvirt/qemu.conf <<'END'
user = "root"
group = "root"
security_driver = "none"
remember_owner = 0
namespaces = []
cgroup_controllers = []
max_core = 0
END
    # libvirt would spend as long on probing this unused emulator as on the start of a guest.
    rm -f /usr/bin/qemu-system-i386
    echo 'host_uuid_source = "machine-id"' >>/etc/libvirt/libvirtd.conf
    echo "d /srv/share/serial-$HOSTNAME" >/etc/tmpfiles.d/guests.conf
    systemd-tmpfiles --create guests.conf
    ln -sfn "/srv/share/serial-$HOSTNAME" /var/log/guests
    systemctl enable --quiet --now virtlogd.socket libvirtd libvirt-guests
    ;;
esac
