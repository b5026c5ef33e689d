/** The sentence of `NO_SERVER` for a network that may inspect TLS. */
export const inspectionAdvice = (domain: string): string =>
  `A proxy that inspects TLS can't carry hosted seats: ask your administrator to exempt ${domain} from inspection.`;

/** For a call that can only run out of time. It is shorter than a client's wait for a welcome. */
export const impatient = { controlWaitMs: 2_500 };
