# After a change, check this file with: lic serve --check -c FILE

license: license.lic
vendorKey: ed25519:fA-et9COR5pcBDrRZ80hb9QDsBR4KUDRt1dKc4BS7uA
identity: identity.key
data: data
listen: [tls://127.0.0.1:19680, wss://127.0.0.1:19681]
servers:
  - name: primary
    addresses: [tls://127.0.0.1:19680, wss://127.0.0.1:19681]
