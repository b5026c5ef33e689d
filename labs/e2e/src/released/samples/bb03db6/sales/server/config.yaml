# After a change, check this file with: lic serve --check -c FILE

license: license.lic
vendorKey: ed25519:ZtBKu9JfdUnCMU43j-JGvdJLlUrC_WKMNYYB5cdeKlc
identity: identity.key
data: data
listen: [tls://127.0.0.1:16280, wss://127.0.0.1:16281]
servers:
  - name: primary
    addresses: [tls://127.0.0.1:16280, wss://127.0.0.1:16281]
