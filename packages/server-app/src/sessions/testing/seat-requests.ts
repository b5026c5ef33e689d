/** A well-formed id of a borrow, a consumption or a request, and a well-formed key of a booking. */
export const id = 'A'.repeat(22);

// One request of each kind that takes seats or units.
export const checkout = { t: 'checkout', feature: 'cad', count: 1 } as const;
export const borrow = { t: 'borrow', borrow: id, feature: 'cad', count: 1, ends: { inMs: 600_000 } } as const;
export const consume = { t: 'consume', consumption: id, feature: 'pages', count: 1 } as const;
