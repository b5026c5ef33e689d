import { ed25519Scheme } from '@lic/core';
import { encodeBase64url, hmacSha256 } from '@lic/core/internal';

// The office and a hosting process derive the same keys from the hosting secret, so neither has to send the other one.

/** The secret of the vendor's hosting processes. The office derives it from its own, and it can't sign licenses. */
export interface HostingSecret {
  /** Counts from 1. The next generation replaces a secret that has leaked. */
  readonly generation: number;
  /** 64 hex digits. */
  readonly value: string;
}

const secretPattern = /^lic-hosting-([1-9]\d{0,5})-([\da-f]{64})$/;

/** The text of a hosting secret's file. */
export function formatHostingSecret({ generation, value }: HostingSecret): string {
  return `lic-hosting-${generation}-${value}`;
}

/** Reads the text of a hosting secret's file. Undefined if it is not one. */
export function parseHostingSecret(text: string): HostingSecret | undefined {
  const [, generation, value] = secretPattern.exec(text.trim()) ?? [];
  return value === undefined ? undefined : { generation: Number(generation), value };
}

/** The identity key of the server of the customer with this label. */
export function hostedIdentityOf(
  secret: HostingSecret,
  label: string,
): Promise<{ readonly publicKey: string; readonly privateKeyPem: string }> {
  return ed25519Scheme.generate(derive(secret, `identity ${label}`));
}

/** The secret by which a client proves an access id. */
export function accessSecretOf(secret: HostingSecret, accessId: string): string {
  return encodeBase64url(derive(secret, `access ${accessId}`));
}

/** The bearer token with which a hosting process pulls from the office. */
export function pullTokenOf(secret: HostingSecret): string {
  return encodeBase64url(derive(secret, 'pull'));
}

function derive({ value }: HostingSecret, purpose: string): Uint8Array {
  return hmacSha256(value, purpose);
}
