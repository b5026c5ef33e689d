import type { ServerConnection } from '@lic/client';
import { connect, describeFailure, isTokenRefused, unwrapped } from '@lic/common/src/remote/requests.ts';
import type { Access, KnownServer } from '@lic/common/src/remote/server-list.ts';
import { parseBySchema } from '@lic/core/internal';
import type { StatusReport } from '@lic/protocol';
import { queryLimits, withAllPools } from '@lic/protocol/internal';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';
import { SerialQueue } from '@lic/runtime/internal/async';
import { type AvailableSeats, availableSeats, type Source, sourcesOf } from './available-seats.ts';
import type { JobRequest } from './job-files.ts';
import type { SlurmLicense } from './slurm-licenses.ts';

/** Rules about what is absent don't match. */
export type PolicyClient = Partial<JobRequest['identity']>;

type Rules = VerbResult<'policySeats'>['clients'];

const unappliedText = 'so its rules for users, groups and projects are not applied in advance';

/** A request with an undefined field can't be signed. */
const withoutUndefined = (client: PolicyClient): PolicyClient =>
  Object.fromEntries(Object.entries(client).filter(([, name]) => name !== undefined));

/** What the servers of one vendor would give to jobs. It takes no seat, and causes no denial. */
export class VendorSeats {
  readonly #servers: readonly KnownServer[];
  readonly #access: Access;
  readonly #queue = new SerialQueue();
  /** The tasks of an array all have the same question. */
  readonly #answers = new Map<string, Promise<AvailableSeats>>();
  #connection: ServerConnection | undefined;
  #attempts = 0;
  #pools: StatusReport['pools'] = [];
  /** The secret of the servers, unless they have refused it. */
  #token: string | undefined;
  /** Assumed until the servers have answered, so that a restart releases no held job. */
  #seesNames = true;

  constructor(servers: readonly KnownServer[], access: Access) {
    this.#servers = servers;
    this.#access = access;
    this.#token = servers[0]?.token;
  }

  /** Rejects with the reason if the servers ignore users and projects. Questions are then asked without a secret. */
  async checkRole(): Promise<void> {
    const token = this.#servers[0]?.token;
    try {
      const { result } = await this.#ask((connection) => connection.admin({ verb: 'me' }, token));
      [this.#token, this.#seesNames] = [token, parseBySchema(verbResults.me, result).seesNames];
    } catch (error) {
      if (token === undefined || !isTokenRefused(error)) throw error;
      [this.#token, this.#seesNames] = [undefined, false];
      throw new Error(`the secret was rejected, ${unappliedText}: ${describeFailure(unwrapped(error))}`, {
        cause: error,
      });
    }
    if (!this.#seesNames) throw new Error(`the vendor has no tokenFile, ${unappliedText}`);
  }

  /** Reads the pools again. If that fails, no seat is available. */
  async refresh(): Promise<void> {
    try {
      this.#pools = await this.#ask(async (connection) => {
        const report = await connection.status();
        if (!report.quorum) throw new Error('the servers have no quorum');
        return (await withAllPools(report, async (query) => (await connection.admin(query)).result)).pools;
      });
    } catch (error) {
      this.#pools = [];
      throw error;
    } finally {
      this.#answers.clear();
    }
  }

  sources(license: SlurmLicense): readonly Source[] {
    return sourcesOf(license, this.#pools);
  }

  /** Like {@link forClients}, for one client. The answer is kept until the next refresh. */
  forClient(license: SlurmLicense, client: PolicyClient): Promise<AvailableSeats> {
    const key = JSON.stringify([license, client]);
    const answer = this.#answers.get(key) ?? this.forClients(license, [client]).then(([seats]) => seats!);
    this.#answers.set(key, answer);
    return answer;
  }

  /** The seats for each client. */
  async forClients(license: SlurmLicense, clients: readonly PolicyClient[]): Promise<AvailableSeats[]> {
    const sources = this.sources(license);
    const rules = new Map<string, Rules>();
    for (const feature of new Set([license.feature, ...sources.map(({ pool }) => pool.feature)]))
      rules.set(feature, await this.#rules(feature, clients));
    return clients.map((_, at) =>
      availableSeats(license.feature, sources, new Map([...rules].map(([feature, rows]) => [feature, rows[at]]))),
    );
  }

  async #rules(feature: string, all: readonly PolicyClient[]): Promise<Rules> {
    const pages: Rules[] = [];
    for (let from = 0; from < all.length; from += queryLimits.clientsMax) {
      const clients = all.slice(from, from + queryLimits.clientsMax).map(withoutUndefined);
      const { result } = await this.#ask((connection) =>
        connection.admin({ verb: 'policySeats', feature, clients }, this.#token),
      );
      pages.push(parseBySchema(verbResults.policySeats, result).clients);
    }
    // Limits for a client without its user would keep a job held for ever, as under an `include` rule.
    return this.#seesNames ? pages.flat() : pages.flat().map(({ reserved }) => ({ reserved }));
  }

  /** Tries the open connection, and then each server. */
  #ask<Answer>(question: (connection: ServerConnection) => Promise<Answer>): Promise<Answer> {
    return this.#queue.run(async () => {
      const lastAttempt = this.#attempts + this.#servers.length;
      for (;;) {
        try {
          this.#connection ??= await connect(this.#servers[this.#attempts++ % this.#servers.length]!, this.#access);
          return await question(this.#connection);
        } catch (error) {
          this.#connection?.close();
          this.#connection = undefined;
          if (this.#attempts === lastAttempt) throw error;
        }
      }
    });
  }
}
