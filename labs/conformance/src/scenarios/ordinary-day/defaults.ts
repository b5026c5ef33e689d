/** The wait of a product that has not set the option. Other scenarios wait much longer. */
export const usualWait = { controlWaitMs: 10_000 };

/** For a product whose calls have to run out of time after they have reached a server. */
export const shortWait = { controlWaitMs: 1_500 };
