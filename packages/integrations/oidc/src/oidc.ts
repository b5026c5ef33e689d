import { createHash } from 'node:crypto';
import { lookup } from 'node:dns';
import type { SecureContext } from 'node:tls';
import {
  type DeviceAuthorization,
  errorMessage,
  type IdentityProvider,
  isLicError,
  LicError,
  type RedirectRequest,
  type RedirectResponse,
  type Runtime,
  type VerifiedToken,
} from '@lic/interfaces';
import { NameCache } from '@lic/runtime/internal/name-lookup';
import { createRemoteJWKSet, customFetch, jwtVerify } from 'jose';
import * as oauth from 'oauth4webapi';
import { type DeviceGrant, DeviceTickets } from './device-tickets.ts';
import { refusing } from './failures.ts';
import { InterruptedPolls } from './interrupted-polls.ts';
import {
  isConfidential,
  type ProviderFetch,
  providerFetch,
  TransientStatusError,
  unreachable,
} from './provider-fetch.ts';

/** Options of {@link oidc}. */
export interface OidcOptions {
  /** The provider's issuer URL: `https`, or `http` on loopback. */
  readonly issuer: string;
  readonly clientId: string;
  /** Default: a public client. */
  readonly clientSecret?: string | undefined;
  /** Scopes besides `openid`. */
  readonly scopes?: readonly string[];
  /** The claim with groups or roles. Unless the ID token has it and `nameClaim`, the userinfo endpoint is asked too. */
  readonly rolesClaim?: string;
  readonly nameClaim?: string;
  /** The CAs that may have signed the provider's certificate. Default: Node's. */
  readonly secureContext?: SecureContext | undefined;
}

/** How far the provider's clock may differ from the server's. */
const clockToleranceSeconds = 120;
/** RFC 8628, section 3.2. */
const pollSecondsDefault = 5;
/** RFC 7636, section 4.1. */
const verifierBytes = 32;
/** The errors of RFC 6749 that stand for the statuses 500 and 503. */
const transientErrors: readonly string[] = ['server_error', 'temporarily_unavailable'];

/** An OpenID Connect provider, for the authorization code flow and the device flow, both with PKCE. */
export function oidc(options: OidcOptions): (context: { readonly runtime: Runtime }) => IdentityProvider {
  return ({ runtime }) => new OidcProvider(options, runtime);
}

class OidcProvider implements IdentityProvider {
  readonly name: string;
  readonly #options: OidcOptions;
  readonly #runtime: Runtime;
  readonly #client: oauth.Client;
  readonly #scope: string;
  readonly #names = new NameCache(lookup);
  readonly #fetch: ProviderFetch;
  readonly #tickets: DeviceTickets;
  readonly #interrupted: InterruptedPolls;
  /** The provider's metadata, as of the latest start of a sign-in. */
  #metadata: oauth.AuthorizationServer | undefined;

  constructor(options: OidcOptions, runtime: Runtime) {
    this.name = new URL(options.issuer).host;
    this.#options = options;
    this.#runtime = runtime;
    this.#client = { client_id: options.clientId, [oauth.clockTolerance]: clockToleranceSeconds };
    this.#scope = [...new Set(['openid', ...(options.scopes ?? [])])].join(' ');
    this.#fetch = providerFetch(runtime, options.secureContext, this.#names);
    this.#tickets = new DeviceTickets(runtime);
    this.#interrupted = new InterruptedPolls(runtime);
  }

  async startRedirect(binding: string, { uri, state, challenge }: RedirectRequest): Promise<string> {
    const url = new URL(this.#page((await this.#discover()).authorization_endpoint));
    const parameters = {
      response_type: 'code',
      client_id: this.#client.client_id,
      scope: this.#scope,
      redirect_uri: uri,
      state,
      nonce: binding,
      code_challenge: challenge,
      code_challenge_method: 'S256',
    };
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
    return url.href;
  }

  finishRedirect(binding: string, { uri, query, verifier }: RedirectResponse): Promise<VerifiedToken> {
    return refusing(async () => {
      const server = this.#metadata ?? (await this.#discover());
      const asClient = [server, this.#client, this.#authentication(server)] as const;
      // Only the client knows the state that it expects.
      const redirect = oauth.validateAuthResponse(
        server,
        this.#client,
        new URLSearchParams(query),
        oauth.skipStateCheck,
      );
      const answer = await oauth.authorizationCodeGrantRequest(...asClient, redirect, uri, verifier, this.#http());
      const tokens = await oauth.processAuthorizationCodeResponse(server, this.#client, answer, {
        expectedNonce: binding,
      });
      return this.#verify(server, tokens, redirect.get('code') ?? '');
    });
  }

  startDevice(binding: string): Promise<DeviceAuthorization> {
    return refusing(async () => {
      const server = await this.#discover();
      if (server.device_authorization_endpoint === undefined)
        throw new LicError('SIGN_IN_REFUSED', `${this.name} does not support the device flow.`);
      const asClient = [server, this.#client, this.#authentication(server)] as const;
      // RFC 8628 has no PKCE, but Keycloak can require it. Other providers must ignore unknown parameters.
      const verifier = Buffer.from(this.#runtime.random(verifierBytes)).toString('base64url');
      const parameters = {
        scope: this.#scope,
        code_challenge: await oauth.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      };
      const answer = await oauth.deviceAuthorizationRequest(...asClient, parameters, this.#http());
      const device = await oauth.processDeviceAuthorizationResponse(server, this.#client, answer);
      const expiresInMs = device.expires_in * 1_000;
      return {
        url: this.#page(device.verification_uri_complete ?? device.verification_uri),
        userCode: device.user_code,
        ticket: await this.#tickets.seal(binding, { deviceCode: device.device_code, verifier }, expiresInMs),
        intervalMs: (device.interval ?? pollSecondsDefault) * 1_000,
        expiresInMs,
      };
    });
  }

  pollDevice(binding: string, ticket: string): Promise<VerifiedToken | 'pending' | 'slowDown'> {
    return refusing(async () => {
      const grant = await this.#tickets.open(binding, ticket);
      const resumed = this.#interrupted.resume(grant.deviceCode);
      if (resumed === 'paused') return 'pending';
      let tokens = resumed;
      try {
        const server = this.#metadata ?? (await this.#discover());
        tokens ??= await this.#redeem(server, grant);
        return await this.#verify(server, tokens, grant.deviceCode);
      } catch (error) {
        if (isLicError(error, 'PROVIDER_UNREACHABLE')) {
          const pauseMs = error.cause instanceof TransientStatusError ? error.cause.pauseMs : 0;
          this.#interrupted.add(grant.deviceCode, { pauseMs, tokens });
        }
        if (!(error instanceof oauth.ResponseBodyError)) throw error;
        if (error.error === 'authorization_pending') return 'pending';
        if (error.error === 'slow_down') return 'slowDown';
        if (!transientErrors.includes(error.error)) throw error;
        throw unreachable(this.#options.issuer, `it returned the error ${error.error}`, error);
      }
    });
  }

  async #redeem(
    server: oauth.AuthorizationServer,
    { deviceCode, verifier }: DeviceGrant,
  ): Promise<oauth.TokenEndpointResponse> {
    const asClient = [server, this.#client, this.#authentication(server)] as const;
    const options = { ...this.#http(), additionalParameters: { code_verifier: verifier } };
    const answer = await oauth.deviceCodeGrantRequest(...asClient, deviceCode, options);
    return oauth.processDeviceCodeResponse(server, this.#client, answer);
  }

  /** Each start reads the metadata anew, so that nobody is sent to a provider that is down. */
  async #discover(): Promise<oauth.AuthorizationServer> {
    const issuer = new URL(this.#options.issuer);
    const answer = await oauth.discoveryRequest(issuer, this.#http());
    this.#metadata = await oauth.processDiscoveryResponse(issuer, answer).catch((cause: unknown) => {
      if (isLicError(cause)) throw cause;
      const why = answer.ok ? errorMessage(cause) : `status ${answer.status}`;
      throw unreachable(issuer.href, `no metadata was found for the issuer ${this.#options.issuer} (${why})`, cause);
    });
    this.#lookUpEndpoints(this.#metadata);
    return this.#metadata;
  }

  /** The end of a sign-in may need three further hosts, whose slow lookups would add up. They run while the user types. */
  #lookUpEndpoints({ token_endpoint, jwks_uri, userinfo_endpoint }: oauth.AuthorizationServer): void {
    for (const url of [token_endpoint, jwks_uri, userinfo_endpoint]) {
      if (url === undefined || !URL.canParse(url) || !url.startsWith('https:')) continue;
      // The request reports a failure.
      this.#names.addressesOf(new URL(url).hostname, { runtime: this.#runtime }).catch(() => {});
    }
  }

  /** The keys are read for each token, so that a new key works immediately. `code`: what the token was issued for. */
  async #verify(
    server: oauth.AuthorizationServer,
    tokens: oauth.TokenEndpointResponse,
    code: string,
  ): Promise<VerifiedToken> {
    if (tokens.id_token === undefined) throw new Error('the ID token is missing');
    const keys = createRemoteJWKSet(new URL(server.jwks_uri ?? ''), { [customFetch]: this.#fetch });
    const { payload: claims } = await jwtVerify<{ sub: string; exp: number }>(tokens.id_token, keys, {
      issuer: server.issuer,
      audience: this.#client.client_id,
      requiredClaims: ['sub', 'exp'],
      currentDate: new Date(this.#runtime.now()),
      clockTolerance: clockToleranceSeconds,
    });
    const id = createHash('sha256').update(code).digest('hex');
    const all = { ...(await this.#userInfo(server, tokens.access_token, claims)), ...claims };
    return { id, subject: claims.sub, claims: all, expiresAtMs: (claims.exp + clockToleranceSeconds) * 1_000 };
  }

  /** The claims of scopes need not be in the ID token (OpenID Connect Core, 5.4). The subject must be the same (5.3.2). */
  async #userInfo(server: oauth.AuthorizationServer, accessToken: string, claims: { sub: string }): Promise<object> {
    const { rolesClaim, nameClaim } = this.#options;
    const has = (path = '') => Object.keys(claims).some((name) => `${path}.`.startsWith(`${name}.`));
    if (server.userinfo_endpoint === undefined || (has(rolesClaim) && has(nameClaim))) return {};
    try {
      const answer = await oauth.userInfoRequest(server, this.#client, accessToken, this.#http());
      if (!answer.ok) throw new Error(`status ${answer.status}`);
      return await oauth.processUserInfoResponse(server, this.#client, claims.sub, answer);
    } catch (cause) {
      // A missing name keeps nobody out: the subject stands in for it.
      if (rolesClaim === undefined || has(rolesClaim)) return {};
      // An outage may pass, unlike a URL without TLS.
      if (isLicError(cause) && isConfidential(server.userinfo_endpoint)) throw cause;
      const why = errorMessage(isLicError(cause) ? cause.cause : cause);
      throw new Error(`the ID token has no claim "${rolesClaim}", and the userinfo endpoint failed (${why})`, {
        cause,
      });
    }
  }

  /** Basic is the default of OpenID Connect. Its encoding trips some providers, so it is used only where it must be. */
  #authentication({ token_endpoint_auth_methods_supported: methods }: oauth.AuthorizationServer): oauth.ClientAuth {
    const { clientSecret } = this.#options;
    if (clientSecret === undefined) return oauth.None();
    return (methods?.includes('client_secret_post') ? oauth.ClientSecretPost : oauth.ClientSecretBasic)(clientSecret);
  }

  /** A page where people enter their passwords. */
  #page(url = ''): string {
    if (URL.canParse(url) && isConfidential(url)) return url;
    throw unreachable(this.#options.issuer, 'it does not provide an HTTPS sign-in page');
  }

  /** `providerFetch` requires TLS itself, except on loopback. The library's switch is deprecated only to stand out. */
  #http() {
    return { [oauth.customFetch]: this.#fetch, [oauth.allowInsecureRequests]: true };
  }
}
