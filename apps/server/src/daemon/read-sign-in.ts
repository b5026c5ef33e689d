import { runtime } from '@lic/runtime';
import type { SignInOptions } from '@lic/server-app';
import { readSecret, readTrust } from '../config/read-credentials.ts';
import type { SignInConfig } from '../config/sign-in-config.ts';

/** Creates the identity provider of a configuration, without calling it. Throws `CONFIG_INVALID`. */
export async function readSignIn(config: SignInConfig): Promise<SignInOptions> {
  const { issuer, clientId, clientSecretFile, ca, scopes, lifetime: lifetimeMs, ...rest } = config;
  const clientSecret = clientSecretFile && (await readSecret('signIn.clientSecretFile', clientSecretFile));
  const { oidc } = await import('@lic/oidc');
  const claims = { rolesClaim: rest.rolesClaim, nameClaim: rest.nameClaim };
  const provider = oidc({ issuer, clientId, clientSecret, scopes, ...claims, ...(await readTrust('signIn.ca', ca)) })({
    runtime,
  });
  return { ...rest, provider, lifetimeMs };
}
