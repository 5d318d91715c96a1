#!/bin/bash
# Usage: images.sh PROGRAMS
#
# Builds the images that the kubeadm in the directory PROGRAMS expects, and localhost/busybox:1, and imports them into a
# host's containerd. The control plane is real. The images of kube-proxy and CoreDNS only pass their health checks.
set -euo pipefail
programs=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mkdir -p base/{bin,tmp}
cp /usr/bin/busybox base/bin/
busybox chroot base /bin/busybox --install -s /bin
# The programs of Kubernetes need no library, but are position-independent and need the loader.
cp --parents "$(ldd /bin/sh | grep -o '/\S*/ld-linux\S*')" base/
tar -C base -cf base.tar .

idle() { printf '#!/bin/sh\n%s\ntrap "exit 0" TERM INT\nsleep inf & wait\n' "${1:-}"; }
digest() { echo "\"sha256:$(openssl dgst -sha256 -r "$1" | cut -c -64)\""; }

version=$("$programs/kubeadm" version -o short)
for image in $("$programs/kubeadm" config images list --kubernetes-version "$version") localhost/busybox:1; do
  name=$(basename "${image%:*}")
  path=usr/local/bin/$name
  mkdir -p usr/local/bin
  case $name in
    etcd) continue ;;
    kube-apiserver | kube-controller-manager | kube-scheduler) ln -s "$programs/$name" "$path" ;;
    coredns) touch usr/{health,ready} && idle 'httpd -h /usr -p 8080; httpd -h /usr -p 8181' >"$path" ;;
    # The health check of kubeadm upgrade runs pause -v.
    pause) idle '[ "$1" != -v ] || exit 0' >"$path" ;;
    *) idle >"$path" ;;
  esac
  tar --dereference --mode 755 -cf top.tar usr
  cat >config.json <<END
{ "architecture": "$(dpkg --print-architecture)", "os": "linux",
  "config": { "Entrypoint": ["/$path"], "Env": ["PATH=/bin:/usr/local/bin"] },
  "rootfs": { "type": "layers", "diff_ids": [$(digest base.tar), $(digest top.tar)] } }
END
  echo "[{ \"Config\": \"config.json\", \"RepoTags\": [\"$image\"], \"Layers\": [\"base.tar\", \"top.tar\"] }]" >manifest.json
  tar -c manifest.json config.json base.tar top.tar | ctr --namespace k8s.io images import - >/dev/null
  rm -r usr
done
