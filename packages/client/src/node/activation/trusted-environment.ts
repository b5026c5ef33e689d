export type Environment = Readonly<Record<string, string | undefined>>;

/** The variables of this process. A setuid or setgid program has none, since its caller has chosen them. */
export const trustedEnvironment = (): Environment =>
  process.getuid?.() === process.geteuid?.() && process.getgid?.() === process.getegid?.() ? process.env : {};
