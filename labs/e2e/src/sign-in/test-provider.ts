import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { ServerConfigFile } from '@lic/common/src/config/server-config.ts';
import { type Configuration, Provider } from 'oidc-provider';
import type { Page } from 'playwright-core';

/** The groups of the people whom the providers of tests know. */
export const groupsOf = {
  ada: ['staff', 'lic-admins'],
  otto: ['staff', 'lic-operators'],
  hanna: ['staff', 'lic-helpdesk'],
  vera: ['staff', 'lic-viewers'],
  nils: ['staff'],
} as const;
export type Person = keyof typeof groupsOf;

/** The value of `signIn.roles` for those groups. */
export const roles = {
  admin: ['lic-admins'],
  operator: ['lic-operators'],
  helpdesk: ['lic-helpdesk'],
  viewer: ['lic-viewers'],
};

function configuration(): Configuration {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const hour = 3_600;
  return {
    jwks: { keys: [privateKey.export({ format: 'jwk' })] },
    cookies: { keys: ['test'] },
    clients: [
      {
        client_id: 'lic',
        token_endpoint_auth_method: 'none',
        redirect_uris: ['http://127.0.0.1/'],
        grant_types: ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'],
      },
    ],
    // Only the userinfo endpoint has those of `profile`. glewlwyd puts them into the ID token.
    claims: { openid: ['sub'], profile: ['preferred_username', 'groups'] },
    features: { deviceFlow: { enabled: true } },
    ttl: { AccessToken: hour, DeviceCode: hour, Grant: hour, IdToken: hour, Interaction: hour, Session: hour },
    findAccount: (_context, sub) => ({
      accountId: sub,
      claims: () => ({ sub, preferred_username: sub, groups: new Map(Object.entries(groupsOf)).get(sub) }),
    }),
  };
}

/** `oidc-provider` in this process, on loopback. It takes any password, and any redirect URI on loopback. */
export class TestProvider implements AsyncDisposable {
  readonly issuer: string;
  readonly #server: Server;

  private constructor(server: Server, issuer: string) {
    this.#server = server;
    this.issuer = issuer;
  }

  /** With a certificate for 127.0.0.1 and its key, it uses TLS. */
  static async start(tls?: { readonly cert: string | Buffer; readonly key: string | Buffer }): Promise<TestProvider> {
    const server = (tls === undefined ? createServer() : createTlsServer(tls)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const issuer = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const provider = new Provider(issuer, configuration());
    provider.Client.prototype.redirectUriAllowed = (uri: string) => new URL(uri).hostname === '127.0.0.1';
    provider.use(async (context, next) => {
      await next();
      // Its pages import a font from the internet.
      if (typeof context.body === 'string') context.body = context.body.replaceAll(/@import url\(.*?\);/g, '');
      context.set('content-security-policy', "default-src 'self' 'unsafe-inline'");
    });
    const handle = provider.callback();
    server.on('request', (request, response) => void handle(request, response));
    return new TestProvider(server, issuer);
  }

  /** The value of the configuration key `signIn`. */
  get settings(): NonNullable<ServerConfigFile['signIn']> {
    return { issuer: this.issuer, clientId: 'lic', roles };
  }

  /** Fills in the login and consent pages. Resolves once the provider has sent the browser back. */
  async signIn(page: Page, person: Person): Promise<void> {
    await this.#logIn(page, person);
    await page.waitForURL(({ origin }) => origin !== this.issuer, { waitUntil: 'commit' });
  }

  /** The same on the page of the device flow, which has the user's code already. */
  async approveDevice(page: Page, person: Person): Promise<void> {
    await page.getByRole('button', { name: 'Continue' }).click();
    await this.#logIn(page, person);
    await page.getByText('Sign-in Success').waitFor();
  }

  /** Begins an outage. */
  async stop(): Promise<void> {
    if (!this.#server.listening) return;
    const closed = once(this.#server, 'close');
    this.#server.close().closeAllConnections();
    await closed;
  }

  /** Ends an outage. */
  async resume(): Promise<void> {
    await once(this.#server.listen(Number(new URL(this.issuer).port), '127.0.0.1'), 'listening');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #logIn(page: Page, person: Person): Promise<void> {
    await page.locator('[name=login]').fill(person);
    await page.locator('[name=password]').fill('any');
    await page.getByRole('button', { name: 'Sign-in' }).click();
    await page.getByRole('button', { name: 'Continue' }).click();
  }
}
