# After a change, check this file with: lic serve --check -c FILE

license: license.lic
vendorKey: ed25519:USTIwYow13adM0SxXq2xdwEh1o159Jf1zC80L51HeU0
identity: identity.key
data: data
listen: [tls://127.0.0.1:12720, wss://127.0.0.1:12721]
servers:
  - name: primary
    addresses: [tls://127.0.0.1:12720, wss://127.0.0.1:12721]
