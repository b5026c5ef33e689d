# After a change, check this file with: lic serve --check -c FILE

license: license.lic
vendorKey: ed25519:W4p7xZQMDM-xQuRtaVVZc9WMXajrMwwy6EB_ooaHr-Q
identity: identity.key
data: data
listen: [tls://127.0.0.1:22720, wss://127.0.0.1:22721]
servers:
  - name: primary
    addresses: [tls://127.0.0.1:22720, wss://127.0.0.1:22721]
