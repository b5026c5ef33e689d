/** The number of milliseconds in a minute. */
export const minuteMs = 60_000;

/** The number of milliseconds in an hour. */
export const hourMs = 3_600_000;

/** The number of milliseconds in 24 hours. A local calendar day is shorter or longer when the clocks change. */
export const dayMs = 86_400_000;
