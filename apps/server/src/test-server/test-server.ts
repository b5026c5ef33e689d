import type { Client, ClientOptions, Grant } from '@lic/client';
import type { GrantView, LicenseFeature } from '@lic/core';

/**
 * A feature as in a license file.
 *
 * `version` is "1.0" and `count` is 1 unless they are given. `leaseSeconds` may be a fraction of a second.
 */
export type TestFeature = Pick<LicenseFeature, 'name'> & Partial<LicenseFeature>;

/** Options of {@link startTestServer}. */
export interface TestServerOptions {
  /** The features of the server's license. */
  readonly features: readonly TestFeature[];
}

/** Options of `createClient` that replace those of {@link TestServer.clientOptions}. */
export type TestClientOptions = Partial<Omit<ClientOptions, 'vendorKey' | 'insecure'>>;

/** A grant that currently takes seats at the test server. */
export type TestGrant = Pick<GrantView, 'id' | 'feature' | 'version' | 'count' | 'user' | 'host' | 'state'>;

/**
 * One license server on free ports of 127.0.0.1, with its log in memory.
 *
 * A change resolves once the server has committed it. Clients are notified a moment later, so wait for their event.
 * Changes reject with `INVALID_ARGUMENT` for a feature that the license lacks, and with `NO_SERVER` while the server is
 * killed.
 */
export interface TestServer extends AsyncDisposable {
  /** A list with the server's `tcp://` address, as `createClient` takes it. */
  readonly servers: readonly string[];
  /** A list with the server's `ws://` address, for web pages. */
  readonly webServers: readonly string[];
  /** A list with the server's `tls://` address, for a product with `transports: [tls()]`. */
  readonly tlsServers: readonly string[];
  /**
   * A list with the server's `wss://` address, for a product with `transports: [wss()]`. A browser has to be told to
   * accept the self-signed certificate.
   */
  readonly wssServers: readonly string[];
  /** The public key that verifies the server's license. Each test server generates its own. */
  readonly vendorKey: string;
  /** The administrator's token, for `client.admin` and `client.status`. */
  readonly adminToken: string;
  /**
   * Complete options for `createClient`, as the user `tester` on the host `test`. Their runtime keeps real clocks and
   * timers even if the test fakes the global ones.
   */
  readonly clientOptions: ClientOptions;
  /** Creates a client, which {@link TestServer.stop} closes. */
  client(options?: TestClientOptions): Client;
  /** Returns the current grants, oldest first. Throws `NO_SERVER` while the server is killed. */
  grants(): readonly TestGrant[];
  /**
   * Takes all free seats of a feature as another user, so checkouts wait or are denied with `NO_SEATS`. Check the grant
   * in to free them.
   */
  occupy(feature: string): Promise<Grant>;
  /** Applies a policy that denies new checkouts of a feature with `EXCLUDED`. Existing grants continue. */
  deny(feature: string): Promise<void>;
  /** Undoes {@link TestServer.deny}. */
  allow(feature: string): Promise<void>;
  /**
   * Lets a feature expire. Unless it has `graceDays`, its grants end with `expired`, and checkouts are denied with
   * `EXPIRED`.
   */
  expire(feature: string): Promise<void>;
  /** Ends all grants of a feature with `revoked`. Their holders get `reason` as `note`. */
  revoke(feature: string, reason?: string): Promise<void>;
  /** Loads a license with these features in place of the active one, as after a renewal. */
  reload(features: readonly TestFeature[]): Promise<void>;
  /** Stops the server without notifying its clients. Its addresses then refuse connections. */
  kill(): Promise<void>;
  /** Kills the server if it runs, and starts it with the same addresses and grants. */
  restart(): Promise<void>;
  /**
   * Closes the clients that {@link TestServer.client} created, and stops the server permanently. May be called again.
   */
  stop(): Promise<void>;
}
