# What you sell. Replace these examples with your products.
vendor: "sample-vendor"
# Bind each server to its machine.
bindHosts: true
# A trial or a single seat runs in any number of processes, for all users of its machine.
localSeats: uncounted
# Desktops with a license key: how long a file lasts without a refresh, how many released files may still be valid (a
# share of the machines is at least 2), and whether machines without a network get files for the whole term.
activation: { days: 30, earlyMoves: 25%, offline: false }
# The customers' page: its public URL, your name, and where customers get help and renew.
# page: { url: "https://licenses.example.com", name: Example Ltd, support: help@example.com, renew: "https://example.com/renew" }
# Hosted seats: where clients reach lic hosting serve, and where customers renew. A * stands for a label of the customer.
# hosting: { addresses: ["tls://*.seats.example.com:443"], renew: "https://example.com/renew" }

# A product lists features as in a license, without dates. "count" is for one unit, and defaults to 1.
products:
  studio:
    features:
      - &compare { name: compare, version: "12.0", graceDays: 14, borrow: { longestSeconds: 604800, countMax: 5 } }
      - { name: merge, version: "12.0", graceDays: 14 }
  compare:
    features:
      - *compare
  render:
    features:
      - { name: render, version: "1.0", count: 1000, metered: month }
