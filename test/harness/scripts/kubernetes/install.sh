#!/bin/bash
# Usage: install.sh POD_SUBNET
#
# Configures containerd, a Pod network and the kubelet's unit on a host, as an administrator does before kubeadm runs.
set -euo pipefail
here=$(dirname "$0")
# The host's disk is an overlay, which cannot hold the upper layers of containers.
store=/srv/share/containerd/$(uname -n)
rm -rf "$store"
put() { install -D -m "${2:-644}" <(cat) "$1"; }

put /etc/cni/net.d/pods.conf <<END
{ "cniVersion": "0.4.0", "name": "pods", "type": "bridge", "isDefaultGateway": true,
  "ipam": { "type": "host-local", "subnet": "$1", "dataDir": "/run/cni-addresses" } }
END

# In rootless mode, runc accepts that it cannot create cgroups.
put /usr/local/sbin/runc-without-cgroups 755 <<'END'
#!/bin/sh
exec runc --rootless=true "$@"
END
put /etc/containerd/config.toml <<END
version = 2
root = "$store"
disabled_plugins = [$(printf '"io.containerd.snapshotter.v1.%s", ' aufs btrfs devmapper zfs)]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "registry.k8s.io/pause:3.10.1"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "/etc/cni/net.d" }
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = { BinaryName = "/usr/local/sbin/runc-without-cgroups", NoNewKeyring = true }
END
put /etc/systemd/system/containerd.service.d/isolate.conf <<END
[Service]
ExecStartPre=
ExecStart=
ExecStart=/bin/bash $here/isolate.sh /usr/bin/containerd
OOMScoreAdjust=0
END

# These settings override the file that kubeadm writes, so a test can use kubeadm's configuration unchanged.
put /etc/kubelet.conf.d/isolate.conf <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
protectKernelDefaults: true
cgroupDriver: cgroupfs
cgroupsPerQOS: false
failSwapOn: false
makeIPTablesUtilChains: false
localStorageCapacityIsolation: false
evictionHard: { memory.available: 1Mi }
imageGCHighThresholdPercent: 100
oomScoreAdj: 0
resolvConf: /dev/null
END
put /etc/systemd/system/kubelet.service <<END
[Unit]
Description=Kubernetes node agent
After=network-online.target containerd.service
Wants=network-online.target
StartLimitIntervalSec=0
[Service]
SyslogIdentifier=kubelet
Restart=always
RestartSec=10
[Install]
WantedBy=multi-user.target
END
put /etc/systemd/system/kubelet.service.d/10-kubeadm.conf <<END
[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=/bin/bash $here/isolate.sh /usr/bin/kubelet --config=/var/lib/kubelet/config.yaml \\
  --kubeconfig=/etc/kubernetes/kubelet.conf --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \\
  --config-dir=/etc/kubelet.conf.d --enforce-node-allocatable= \$KUBELET_KUBEADM_ARGS \$KUBELET_EXTRA_ARGS
END
mkdir -p /etc/kubernetes/manifests /lib/modules
systemctl --quiet unmask containerd
systemctl --quiet enable containerd kubelet
systemctl start containerd
