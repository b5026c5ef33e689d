// A browser has no diagnostics channels.

export const withSeatsTraced = <Calls>(seats: Calls): Calls => seats;
export const withClientTraced = <Calls>(client: Calls): Calls => client;
