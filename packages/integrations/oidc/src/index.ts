/**
 * Sign-in by OpenID Connect: an `IdentityProvider` for the option `signIn` of a server.
 *
 * @packageDocumentation
 */
export { type OidcOptions, oidc } from './oidc.ts';
