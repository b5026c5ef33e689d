import { type Family, single } from './family.ts';

/** The metric for the expiry of a service's certificate. It has no series if the service has no certificate. */
export function certificateExpiry(name: string, expiresAtMs: number | undefined): Family<void> {
  const seconds = expiresAtMs === undefined ? undefined : expiresAtMs / 1_000;
  return single(
    name,
    'The earliest expiration time of the TLS certificate and the issuers in its chain.',
    () => seconds,
  );
}
