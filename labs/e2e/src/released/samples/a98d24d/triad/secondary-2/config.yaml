# Written by `lic triad` at each start: changes are lost.
license: license.json
vendorKey: ../vendor/vendor.pub
identity: identity.key
data: data
listen:
  - tls://127.0.0.1:23900
  - wss://127.0.0.1:23901
servers:
  - name: primary
    addresses:
      - tls://127.0.0.1:23880
  - name: secondary-1
    addresses:
      - tls://127.0.0.1:23890
  - name: secondary-2
    addresses:
      - tls://127.0.0.1:23900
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
plain: refuse
origins:
  - https://app.example.com
public: names
limits:
  sessionsPerAddress: 500
  waitingPerAddress: 100
  requestsPerConnection: 32
  unreadMiB: 64
alerts:
  after: 5m
  ignore:
    - POOL_FULL
  poolFullFor: 1h
  denials:
    count: 50
    within: 5m
  diskFreeMiB: 10
directory:
  url: ldap://127.0.0.1:17160
  base: dc=lic,dc=test
  bindDn: cn=reader,dc=lic,dc=test
  passwordFile: /sample/lic-test-icy8oW/password
  ca: /sample/lic-test-icy8oW/ca.pem
signIn:
  issuer: http://127.0.0.1:32845
  clientId: lic
  roles:
    admin:
      - lic-admins
    operator:
      - lic-operators
    helpdesk:
      - lic-helpdesk
    viewer:
      - lic-viewers
