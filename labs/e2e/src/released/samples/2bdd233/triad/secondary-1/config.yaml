# Written by `lic triad` at each start: what is changed here is lost.
license: license.json
vendorKey: ../vendor/vendor.pub
identity: identity.key
data: data
listen:
  - tls://127.0.0.1:26690
  - wss://127.0.0.1:26691
servers:
  - name: primary
    addresses:
      - tls://127.0.0.1:26680
  - name: secondary-1
    addresses:
      - tls://127.0.0.1:26690
  - name: secondary-2
    addresses:
      - tls://127.0.0.1:26700
profile:
  round: 100ms
  electionTimeoutMin: 500ms
  electionTimeoutMax: 1s
lease: 2m
drift: 0.02
margin: 2s
borrowMargin: 20m
allowShortLeases: true
failback: sticky
failbackAfter: 30s
snapshotEntries: 20
usage:
  keepDays: 36500
logLevel: info
consensus:
  kind: raft
