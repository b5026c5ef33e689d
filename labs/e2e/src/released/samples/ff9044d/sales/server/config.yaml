# After a change, check this file with: lic serve --check -c FILE

license: license.lic
vendorKey: ed25519:_lX3bT5wsgKJyvbnPnTZ-FTxJX5toJZjWviZHlayycA
identity: identity.key
data: data
listen: [tls://127.0.0.1:12440, wss://127.0.0.1:12441]
servers:
  - name: primary
    addresses: [tls://127.0.0.1:12440, wss://127.0.0.1:12441]
