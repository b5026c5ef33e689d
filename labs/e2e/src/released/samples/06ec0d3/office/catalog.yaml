# What you sell. Replace these examples with your products.
vendor: "acme"
# Bind each server to its machine.
bindHosts: true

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
