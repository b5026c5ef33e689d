#!/bin/sh
# Makes keys, a sample license and a configuration for each server of compose.yaml, once.
# With the argument `webhook [FORMAT]`, it then makes the servers send alerts to the URL on standard input.
set -eu
umask 077
cd /etc/lic
names='primary secondary-1 secondary-2'

if [ "${1-}" = webhook ]; then
  [ -e complete ] || sh "$0" </dev/null
  cat >webhook.url
  for name in $names; do
    sed -i '/^alerts:/d' "$name/config.yaml"
    echo "alerts: { webhooks: [{ urlFile: ../webhook.url, format: ${2-json} }] }" >>"$name/config.yaml"
  done
fi
[ ! -e complete ] || exit 0

[ -e vendor/vendor.key ] || lic keygen -o vendor
cat >terms.yaml <<END
vendor: acme
licensee: Example Industries
features:
  - { name: compare, version: '12.0', count: 25 }
  - { name: merge, version: '12.0', count: 5 }
servers:
END

rank=1
for name in $names; do
  port=$((7401 + 10 * rank))
  key=$(lic identity -o "$name" --json | grep -o 'ed25519:[^"]*')
  echo "  - { rank: $rank, name: $name, address: 'tls://$name:$port', key: '$key' }" >>terms.yaml
  cat >"$name/config.yaml" <<END
license: license.lic
vendorKey: ../vendor/vendor.pub
identity: identity.key
data: /var/lib/lic
listen: [tls://0.0.0.0:$port]
END
  rank=$((rank + 1))
done

lic sign terms.yaml -k vendor/vendor.key -o license.lic
for name in $names; do cp license.lic "$name"; done
touch complete
