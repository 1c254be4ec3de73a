#!/bin/sh
# Installs the programs that the tests of deploy/, of hosts and of applications need. For Debian and Ubuntu, as root. It prints one
# folder, which belongs into PATH. Go 1.27 is not among them: install it from go.dev.
set -eu
exec 3>&1 >&2

# Debian's packages would start their servers as services. This file forbids that while they are installed.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod 755 "$policy"
fi

new_services=$(
  for name in prometheus etcd haproxy; do command -v $name >/dev/null || echo $name.service; done
  command -v pg_ctlcluster >/dev/null || echo postgresql.service
)
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends --no-upgrade \
  buildah curl debian-archive-keyring debootstrap etcd-server haproxy iproute2 nftables openssl postgresql prometheus \
  python3 python3-venv systemd systemd-container util-linux
if [ -d /run/systemd/system ]; then for service in $new_services; do systemctl disable "$service"; done; fi

# Debian has none of Kubernetes' programs.
folder=${XDG_CACHE_HOME:-$HOME/.cache}/understudy-compat/kubernetes-programs
conda=$(command -v micromamba || command -v mamba || command -v conda || true)
if [ -z "$conda" ]; then
  echo "The chart's tests need Kubernetes and Helm from conda-forge. Install micromamba, and run this again."
  exit 0
fi
[ -x "$folder/bin/kube-apiserver" ] || "$conda" create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge \
  kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 coredns
echo "$folder/bin" >&3
