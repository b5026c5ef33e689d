/** The wait of a product that has not set the option. Other scenarios wait much longer. */
export const usualWait = { controlWaitMs: 10_000 };
