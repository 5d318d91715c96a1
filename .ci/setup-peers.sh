#!/bin/sh
# Installs the Debian packages that tests and benchmarks need:
# - for interoperability tests: SNMP tools and agents, fence agents, the OpenSSH client, IPMI clients, two BMC
#   simulators and SBD;
# - for benchmark comparisons: Corosync with its library, a C compiler and Pacemaker's simulator;
# - for `npm run accept -- agents`: Debian's resource agents and the services that they manage;
# - for the hosts with real systemd: systemd-nspawn, and a Debian 12 image (with --nightly, also Debian 13);
# - for the gate: the Python linters;
# - with --nightly, for the release check and the search: Chromium, crmsh, pcs, Ansible, PAF, redfishtool, an NFS client, QEMU,
#   Dqlite, Kubernetes, the RPM tools and User-Mode Linux.
# Requires root. Called by `npm run setup:peers`, and by .ci/run on a new machine.
set -eu
# The quorum device packages and Booth are only unpacked, because installing them would add users and services to this
# host.
mode="${1:-}"
unpack_peers() {
  peers="$(dirname "$0")/../.peers"
  packages=""
  [ -x "$peers/usr/bin/corosync-qnetd" ] || packages="corosync-qnetd corosync-qdevice libnss3-tools"
  [ "$mode" != --nightly ] || [ -x "$peers/usr/sbin/boothd" ] || packages="$packages booth"
  [ -n "$packages" ] || return 0
  mkdir -p "$peers"
  (
    cd "$peers"
    # shellcheck disable=SC2086
    apt-get download -q $packages || { apt-get update -q && apt-get download -q $packages; }
    for package in ./*.deb; do dpkg -x "$package" .; done
    rm ./*.deb
  )
}
# pcs is only unpacked, because its package would add the pcsd service. Debian 12's Ansible has no current Pacemaker
# modules, so Ansible comes from conda-forge; without micromamba, its test is skipped.
unpack_clients() {
  peers="$(dirname "$0")/../.peers"
  if [ ! -x "$peers/pcs/usr/sbin/pcs" ]; then
    mkdir -p "$peers/pcs"
    (
      cd "$peers/pcs"
      apt-get download -q pcs python3-dacite
      for package in ./*.deb; do dpkg -x "$package" .; done
      rm ./*.deb
    )
  fi
  [ -e "$peers/ansible" ] || ! command -v micromamba >/dev/null 2>&1 ||
    micromamba create -q -y -p "$(realpath "$peers")/ansible" -c conda-forge ansible
}
# Debian 12 has only PostgreSQL 15. The newest version comes from conda-forge; without micromamba, its tests are skipped.
# It is installed in /opt, where the user postgres and the simulated machines can read it.
install_newest_postgres() {
  prefix=/opt/holdfast-test-postgresql
  [ -x "$prefix/bin/postgres" ] || [ "$(id -u)" != 0 ] || ! command -v micromamba >/dev/null 2>&1 ||
    micromamba create -q -y -p "$prefix" -c conda-forge 'postgresql>=18'
}
# Debian has only kubectl. Kubernetes comes from conda-forge; without micromamba, its tests are skipped.
install_kubernetes() {
  [ "$(id -u)" = 0 ] && command -v micromamba >/dev/null 2>&1 || return 0
  prefix=/opt/holdfast-test-kubernetes
  [ -x "$prefix/bin/kubectl" ] ||
    micromamba create -q -y -p "$prefix" -c conda-forge kubernetes-server=1.34.3 kubernetes-client=1.34.3
  [ -x "$prefix-previous/bin/kubeadm" ] ||
    micromamba create -q -y -p "$prefix-previous" -c conda-forge kubernetes-server=1.33.4
}
# The hosts' images have no security updates, so these packages are usually a later minor version.
# Debian 13 hosts need the library to run PostgreSQL 15.
download_postgres_update() (
  update="$(dirname "$0")/../.peers/postgresql-update"
  mkdir -p "$update"
  cd "$update"
  [ -n "$(ls)" ] || apt-get download -q postgresql-15 postgresql-client-15 libldap-2.5-0
)
# The listed packages are those that tests can install on the hosts.
build_host_images() {
  image="$(dirname "$0")/../test/harness/scripts/systemd/image.sh"
  offered="nginx postgresql pacemaker-resource-agents"
  # shellcheck disable=SC2086
  if [ "$mode" = --nightly ]; then
    bash "$image" trixie $offered pgbackrest etcd-server etcd-client openssl containerd runc \
      containernetworking-plugins busybox-static iptables e2fsprogs nut-server nut-client \
      docker.io docker-cli docker-compose podman systemd-container mariadb-server haproxy resource-agents acl attr jq \
      libvirt-daemon-system libvirt-clients libxml2-utils qemu-system-x86 qemu-utils ovmf swtpm-tools \
      udev kmod apparmor drbd-utils dmsetup iputils-ping nfs-kernel-server samba smbclient rust-coreutils sudo-rs \
      python3-apt unbound bind9-dnsutils postfix kea-dhcp4-server udhcpc varnish rabbitmq-server python3-pika \
      cups-daemon cups-client apache2 gunicorn firewalld ufw
    bash "$image" bookworm $offered mariadb-server redis-server samba smbclient mosquitto mosquitto-clients \
      python3-apt crmsh pacemaker-cli-utils pcs booth resource-agents-paf lintian man-db bash-completion zsh \
      corosync-qnetd corosync-qdevice nut-server nut-client keepalived rpm dnf zypper firewalld qemu-user libstdc++6-arm64-cross \
      libatomic1-arm64-cross fence-agents libvirt-daemon-system qemu-system-x86 certbot pebble cron patroni python3-etcd
    [ "$(uname -m)" = x86_64 ] || return 0
    bash "$(dirname "$0")/../test/harness/scripts/kernel/compile.sh"
    bash "$image" trixie linux-image-amd64
  else
    bash "$image" bookworm $offered
  fi
}
add_unpackaged() {
  unpack_peers
  [ "$mode" != --nightly ] || unpack_clients
  [ "$mode" != --nightly ] || install_newest_postgres
  [ "$mode" != --nightly ] || install_kubernetes
  [ "$mode" != --nightly ] || download_postgres_update
  [ "$(id -u)" != 0 ] || build_host_images
}
missing=""
command -v snmpset >/dev/null 2>&1 || missing="$missing snmp"
[ -x /usr/sbin/snmpd ] || missing="$missing snmpd"
[ -x /usr/sbin/fence_apc_snmp ] || missing="$missing fence-agents"
[ -x /usr/sbin/corosync ] || missing="$missing corosync"
[ -e /usr/include/corosync/cpg.h ] || missing="$missing libcpg-dev"
command -v cc >/dev/null 2>&1 || missing="$missing gcc libc6-dev"
command -v ip >/dev/null 2>&1 || missing="$missing iproute2"
[ -x /usr/sbin/nft ] || missing="$missing nftables"
command -v ssh >/dev/null 2>&1 || missing="$missing openssh-client"
[ -x /usr/bin/ipmi_sim ] || missing="$missing openipmi"
[ -x /usr/bin/ipmitool ] || missing="$missing ipmitool"
[ -x /usr/sbin/ipmipower ] || missing="$missing freeipmi-tools"
[ -d /usr/lib/python3/dist-packages/pyghmi ] || missing="$missing python3-pyghmi"
[ -x /usr/sbin/sbd ] || missing="$missing sbd"
command -v crm_simulate >/dev/null 2>&1 || missing="$missing pacemaker-cli-utils"
[ -e /usr/share/pacemaker/pacemaker-3.9.rng ] || missing="$missing pacemaker-common"
[ -x /usr/bin/python3 ] || missing="$missing python3"
command -v pyflakes3 >/dev/null 2>&1 || missing="$missing pyflakes3"
command -v pycodestyle >/dev/null 2>&1 || missing="$missing pycodestyle"
command -v xmllint >/dev/null 2>&1 || missing="$missing libxml2-utils"
[ -x /usr/bin/time ] || missing="$missing time"
[ -x /usr/lib/ocf/resource.d/heartbeat/IPaddr2 ] || missing="$missing resource-agents"
[ -x /usr/lib/ocf/resource.d/pacemaker/Stateful ] || missing="$missing pacemaker-resource-agents"
[ -d /usr/lib/postgresql ] || missing="$missing postgresql"
[ "$mode" != --nightly ] || [ -x /usr/bin/pgbackrest ] || missing="$missing pgbackrest"
[ -x /usr/sbin/nginx ] || missing="$missing nginx"
command -v etcd >/dev/null 2>&1 || missing="$missing etcd-server"
command -v openssl >/dev/null 2>&1 || missing="$missing openssl"
command -v ping >/dev/null 2>&1 || missing="$missing iputils-ping"
command -v modprobe >/dev/null 2>&1 || missing="$missing kmod"
command -v systemctl >/dev/null 2>&1 || missing="$missing systemd"
command -v systemd-nspawn >/dev/null 2>&1 || missing="$missing systemd-container"
command -v mmdebstrap >/dev/null 2>&1 || missing="$missing mmdebstrap"
command -v apt-ftparchive >/dev/null 2>&1 || missing="$missing apt-utils"
command -v fuser >/dev/null 2>&1 || missing="$missing psmisc"
command -v man >/dev/null 2>&1 || missing="$missing man-db"
command -v tmux >/dev/null 2>&1 || missing="$missing tmux"
command -v zsh >/dev/null 2>&1 || missing="$missing zsh"
command -v curl >/dev/null 2>&1 || missing="$missing curl"
[ -x /sbin/mkfs.ext4 ] || missing="$missing e2fsprogs"
[ -x /usr/sbin/drbdadm ] || missing="$missing drbd-utils"
if [ "${1:-}" = --nightly ]; then
  [ -x /usr/sbin/pacemakerd ] || missing="$missing pacemaker"
  [ -e /usr/include/pacemaker/crm/cib.h ] || missing="$missing pacemaker-dev"
  [ -x /usr/bin/pkg-config ] || missing="$missing pkg-config"
  [ -e /usr/lib/libplumbgpl.so.2 ] || missing="$missing libplumb2 libplumbgpl2"
  [ -x /usr/bin/fish ] || missing="$missing fish"
  [ -x /usr/bin/strace ] || missing="$missing strace"
  [ -x /usr/bin/chromium ] || missing="$missing chromium"
  [ -x /usr/sbin/crm ] || missing="$missing crmsh"
  [ -x /usr/lib/ocf/resource.d/heartbeat/pgsqlms ] || missing="$missing resource-agents-paf"
  [ -x /usr/bin/promtool ] || missing="$missing prometheus"
  [ -x /usr/bin/prometheus-pushgateway ] || missing="$missing prometheus-pushgateway"
  [ -x /usr/bin/ha_cluster_exporter ] || missing="$missing prometheus-hacluster-exporter"
  for module in dateutil lxml psycopg2 pycurl pyparsing; do
    /usr/bin/python3 -c "import $module" 2>/dev/null || missing="$missing python3-$module"
  done
  [ -d /usr/lib/python3/dist-packages/OpenSSL ] || missing="$missing python3-openssl"
  [ -d /usr/lib/python3/dist-packages/pkg_resources ] || missing="$missing python3-pkg-resources"
  [ -x /usr/sbin/haproxy ] || missing="$missing haproxy"
  [ -x /usr/bin/redfishtool ] || missing="$missing redfishtool"
  [ -x /usr/bin/dqlite-demo ] || missing="$missing go-dqlite"
  [ -x /usr/bin/nfs-cp ] || missing="$missing libnfs-utils"
  [ -x /usr/sbin/mkfs.btrfs ] || missing="$missing btrfs-progs"
  [ -x /usr/sbin/mkfs.xfs ] || missing="$missing xfsprogs"
  command -v ansible-playbook >/dev/null 2>&1 || missing="$missing ansible-core"
  [ -x /usr/bin/rpmbuild ] || missing="$missing rpm"
  [ -x /usr/bin/rpmlint ] || missing="$missing rpmlint"
  command -v cpio >/dev/null 2>&1 || missing="$missing cpio"
  { command -v gpg && command -v gpg-agent; } >/dev/null 2>&1 || missing="$missing gnupg"
  command -v qemu-system-x86_64 >/dev/null 2>&1 || missing="$missing qemu-system-x86"
  for program in make flex bison bc; do command -v $program >/dev/null 2>&1 || missing="$missing $program"; done
  command -v xz >/dev/null 2>&1 || missing="$missing xz-utils"
  command -v qemu-img >/dev/null 2>&1 || missing="$missing qemu-utils"
fi
if [ -z "$missing" ]; then
  add_unpackaged
  echo "peers are installed"
  exit 0
fi
if [ "$(id -u)" != 0 ]; then
  echo "these Debian packages are missing:$missing; run as root: apt-get install -y$missing" >&2
  exit 1
fi
export DEBIAN_FRONTEND=noninteractive
# Prevent the packages from starting their services. The tests start the servers that they need.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod +x "$policy"
fi
apt-get update -q
# shellcheck disable=SC2086
apt-get install -q -y --no-install-recommends $missing
add_unpackaged
