import { LicError } from '@lic/interfaces';

/** Throws unless a private part of Node or `ws` is as this directory expects it. */
export function expectPrivateApi(isAsExpected: boolean, part: string): asserts isAsExpected {
  if (isAsExpected) return;
  throw new LicError(
    'INTERNAL',
    `lic relies on ${part}, which is not a public API and has changed (Node ${process.version}). Use Node 20 or 26 and the version of ws that lic depends on, and report this error.`,
  );
}

const warned = new Set<string>();

/**
 * Runs a check, and turns its error into one process warning. A product must keep getting seats on a runtime that
 * lacks the part, such as an old Bun.
 */
export function warnIfChanged(check: () => void): void {
  try {
    check();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    if (!warned.has(message)) process.emitWarning(message, { code: 'LIC_PRIVATE_API' });
    warned.add(message);
  }
}
