import { readSecret, readTrust } from '@lic/common/src/config/read-credentials.ts';
import type { SignInConfig } from '@lic/common/src/config/sign-in-config.ts';
import type { IdentityProvider } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { SignInOptions } from '@lic/server-app';

/** Converts a server's key `signIn`. Throws `CONFIG_INVALID`. */
export async function readSignIn(config: SignInConfig): Promise<SignInOptions> {
  const { nameClaim, rolesClaim, roles, loginRedirect, lifetime: lifetimeMs } = config;
  const provider = await readProvider(config, (key) => `signIn.${key}`);
  return { provider, nameClaim, rolesClaim, roles, loginRedirect, lifetimeMs };
}

/** Creates an identity provider, without calling it. `nameOf` spells a key for messages. Throws `CONFIG_INVALID`. */
export async function readProvider(
  config: Omit<SignInConfig, 'roles' | 'lifetime' | 'loginRedirect'>,
  nameOf: (key: string) => string,
): Promise<IdentityProvider> {
  const { issuer, clientId, clientSecretFile, ca, scopes, rolesClaim, nameClaim } = config;
  const clientSecret = clientSecretFile && (await readSecret(nameOf('clientSecretFile'), clientSecretFile));
  const { oidc } = await import('@lic/oidc');
  const trust = await readTrust(nameOf('ca'), ca);
  return oidc({ issuer, clientId, clientSecret, scopes, rolesClaim, nameClaim, ...trust })({ runtime });
}
