#!/bin/sh
# Checks the Debian package whose absolute path is the argument: it installs, and its coordinator
# answers. Run this as root in a container, because nothing is uninstalled.
set -eu

export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install --yes --no-install-recommends "$1" curl

# Containers run no systemd, so these lines follow packaging/manyhands.service.
install --directory --owner=manyhands --mode=700 /var/lib/manyhands
runuser --user manyhands -- manyhands serve --data /var/lib/manyhands &
trap 'kill $!' EXIT

curl --fail --retry 60 --retry-delay 1 --retry-connrefused http://127.0.0.1:8080/readyz
