/** The sentence for a network that may show its login page in place of every server. */
export const signInAdvice = 'If this network has a captive portal, sign in with a browser.';

/** The sentence of `NO_SERVER` for a network that may inspect TLS. */
export const inspectionAdvice = (domain: string): string =>
  `Hosted seats don't work through a proxy that inspects TLS. If this network has one, ask your administrator to exempt ${domain} from inspection.`;

/** The advice after a connection that has finished its TLS handshake, and has brought no message. */
export const signInOrInspectionAdvice = (domain: string): string => `${signInAdvice} ${inspectionAdvice(domain)}`;

/** The first advice after a server has refused a personal key that the vendor's service accepts. */
export const newKeyAdvice =
  'Ask your administrator for a new personal key: your current key may have been lost when the server was restored from a backup.';

/** For a call that can only run out of time. It is shorter than a client's wait for a welcome. */
export const impatient = { controlWaitMs: 2_500 };
