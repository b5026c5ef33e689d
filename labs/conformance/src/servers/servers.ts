import { type BookingClient, type ClientOptions, createClient, type ServerConnection } from '@lic/client';
import type { LicenseFeature } from '@lic/core';
import type { AdminRequest, StatusReport } from '@lic/protocol';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';

/** The terms of a feature, version 12.0 unless they differ, and its rules in the policy. */
export type FeatureTerms = Partial<LicenseFeature> & Pick<LicenseFeature, 'count'> & { readonly policy?: object };

export type NamedTerms = FeatureTerms & { readonly name: string };

/** Servers, and the keys that verify their license. */
export interface Target {
  /** Absent: the client finds them. */
  readonly addresses?: readonly string[];
  /** The URL of the vendor's service. If it is set, the client learns the addresses there. */
  readonly activation?: string;
  readonly vendorKeys: readonly string[];
}

export interface Administrator {
  readonly connection: ServerConnection;
  readonly token: string;
}

/** The features of a license with these terms. */
export function featuresOf(terms: readonly NamedTerms[]): LicenseFeature[] {
  return terms.map(({ policy: _, ...feature }) => ({ version: '12.0', ...feature }));
}

/** Real servers, and what their administrator can do wherever they run. */
export abstract class Servers implements Target {
  #administrator: Promise<Administrator> | undefined;

  /** By rank. */
  abstract readonly addresses: readonly string[];
  /** The key that has signed the first license, and that license's id. */
  abstract readonly vendorKeys: readonly string[];
  abstract readonly licenseId: string;

  /** The same servers for a product that reaches them at other addresses, such as those of gates. */
  abstract behind(gates: readonly { readonly address: string }[]): Target;

  protected abstract connect(): Promise<Administrator>;

  /** How a JavaScript client reaches and verifies the servers. */
  protected abstract get route(): Pick<ClientOptions, 'servers' | 'access'> & { readonly vendorKey: readonly string[] };

  /** A JavaScript client of another user. */
  colleague(): BookingClient {
    const identity = { user: 'bob', host: 'lab' };
    return createClient({ ...this.route, transports: [tls()], identity, controlWaitMs: 60_000 });
  }

  /** The leader's position in {@link Servers.addresses}. */
  async leader(): Promise<number> {
    const { inControl } = await this.until('a server in control', (status) => status.inControl !== null);
    return (inControl ?? 0) - 1;
  }

  /** Waits until the servers count this many seats of a feature as taken. */
  async untilTaken(feature: string, count: number): Promise<void> {
    const isSo = ({ pools }: StatusReport) => pools.find((pool) => pool.feature === feature)?.inUse === count;
    await this.until(`the servers count ${count} seats of ${feature} as taken`, isSo);
  }

  /** Waits until this many checkouts of a feature are queued. */
  async untilQueued(feature: string, count: number): Promise<void> {
    const isSo = ({ pools }: StatusReport) => pools.find((pool) => pool.feature === feature)?.queued === count;
    await this.until(`the servers have ${count} checkouts of ${feature} in their queue`, isSo);
  }

  /** The users who hold or have borrowed a feature. */
  async holdersOf(feature: string): Promise<string[]> {
    const { grants } = await this.until('the status', () => true);
    return grants.filter((grant) => grant.feature === feature).map(({ user }) => user);
  }

  /** Revokes the grants of a feature. */
  async revoke(feature: string): Promise<void> {
    const idsIn = ({ grants }: StatusReport) => grants.filter((one) => one.feature === feature).map(({ id }) => id);
    const status = await this.until(`a grant of ${feature}`, (report) => idsIn(report).length > 0);
    await this.admin({ verb: 'revoke', grants: idsIn(status), reason: 'needed elsewhere' });
  }

  /** Applies the features' rules as the policy, if there are any. */
  protected async applyPolicy(terms: readonly NamedTerms[]): Promise<void> {
    const rules = terms.flatMap(({ name, policy }) => (policy === undefined ? [] : [[name, policy] as const]));
    const text = JSON.stringify({ policy: 1, features: Object.fromEntries(rules) });
    if (rules.length > 0) await this.admin({ verb: 'policyApply', text });
  }

  protected until(what: string, isSo: (status: StatusReport) => boolean): Promise<StatusReport> {
    return until(what, async () => {
      const status = await this.#ask(({ connection, token }) => connection.status({ token }));
      return status.quorum && isSo(status) && status;
    });
  }

  /** Repeats the request until it succeeds, because a busy machine may cause an election at any time. */
  protected async admin(request: AdminRequest): Promise<unknown> {
    const send = () => this.#ask(({ connection, token }) => connection.admin(request, token));
    const { result } = await until(`the servers carry out ${request.verb}`, send);
    return result;
  }

  protected disconnect(): void {
    this.#administrator?.then(({ connection }) => connection.close()).catch(() => {});
    this.#administrator = undefined;
  }

  async #ask<Answer>(ask: (administrator: Administrator) => Promise<Answer>): Promise<Answer> {
    this.#administrator ??= this.connect();
    const asked = this.#administrator;
    try {
      return await ask(await asked);
    } catch (error) {
      if (this.#administrator === asked) this.disconnect();
      throw error;
    }
  }
}
