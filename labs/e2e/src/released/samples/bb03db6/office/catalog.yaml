# What you sell. Replace these examples with your products.
vendor: "acme"
# Bind each server to its machine.
bindHosts: true
# A trial or a single seat runs in any number of processes, for all users of its machine.
localSeats: uncounted
# Desktops with a license key: how long a file lasts without a refresh, how many released files may still be valid, and
# whether machines without a network get files for the whole term. These are the defaults.
# activation: { days: 30, earlyMoves: 2, offline: false }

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
