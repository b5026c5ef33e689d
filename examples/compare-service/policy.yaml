policy: 1
features:
  compare:
    max:
      - { user: '*', count: 2 }
      - { user: compare-service, count: 20 }
