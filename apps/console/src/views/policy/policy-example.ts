/** A valid policy that shows each type of rule. */
export const policyExample = `policy: 1
groups:
  design: [ann, bob]
hostGroups:
  farm: [node1, node2]
features:
  cad: # or '*' for every feature
    include: [{ group: design }] # only these
    exclude: [{ hostGroup: farm }] # never these
    max: [{ user: '*', count: 2 }] # each user
    reserve: [{ user: ann, count: 1 }]
    priority: [{ user: bob, level: 10 }]
    idle: 30m # end inactive checkouts
    linger: 5m # keep seats after a checkin
    overdraft: 0
    borrow: { longest: 7d, countMax: 2, keep: 1 }
    includeBorrow: [{ group: design }]
    excludeBorrow: [{ user: bob }]
`;
