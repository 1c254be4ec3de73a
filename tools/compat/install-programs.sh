#!/bin/sh
# Installs the programs with which the files of deploy/ are tested. For Debian and Ubuntu, as root.
set -eu

# Debian's packages would start Prometheus as a service. This file forbids that while they are installed.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod 755 "$policy"
fi

had_prometheus=$(command -v prometheus || true)
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends --no-upgrade \
  buildah iproute2 openssl prometheus python3 systemd util-linux
if [ -z "$had_prometheus" ] && [ -d /run/systemd/system ]; then systemctl disable prometheus.service; fi
