# After a change, check this file with: lic serve --check -c FILE

license: license.lic
vendorKey: ed25519:WkC9OLLfPDr4BpR7GrmVQnWfUWT4sEH7BKSb7A6cSAY
identity: identity.key
data: data
listen: [tls://127.0.0.1:22680, wss://127.0.0.1:22681]
servers:
  - name: primary
    addresses: [tls://127.0.0.1:22680, wss://127.0.0.1:22681]
