import { Readable } from 'node:stream';
import { connectTo, type ServerConnection } from '@lic/client';
import { encodeConfiguration } from '@lic/consensus/internal';
import { simulatedLogStore } from '@lic/consensus/internal/testing';
import { type Ledger, verifyLicenses } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { createLedger, ledgerVersions } from '@lic/core/internal/ledger';
import { isLicError } from '@lic/interfaces';
import { backupHeadSchema, verbResults } from '@lic/protocol/internal/api';
import { restoreDataFolder } from '@lic/server-app/internal';
import type { VirtualRuntime } from '@lic/testkit';
import { callOffBody, type MoveAnswer, moveBody, moveCalls } from '@lic/vendor/internal';
import { type NamedServer, vendor as vendorKey } from '../../cluster/cluster-license.ts';
import { usageDirectory } from '../../cluster/cluster-server.ts';
import type { Surroundings } from './hosting-process.ts';
import { OwnServers } from './own-servers.ts';
import type { HostedSale } from './vendor.ts';

const pollMs = 1_000;

interface Backup {
  readonly ledger: Ledger;
  readonly usageLines: readonly string[];
}

/** A move whose license is signed. */
interface SignedMove {
  readonly license: string;
  readonly backup: Backup;
}

/** One attempt to move out of hosting. It makes the calls of `lic setup`, and keeps the backup in memory. */
export class MoveOut {
  readonly #surroundings: Surroundings;
  readonly #sale: HostedSale;
  readonly #named: readonly NamedServer[];
  readonly #runtime: VirtualRuntime;
  readonly #post: (path: string, body: object) => Promise<unknown>;
  readonly #run: string;

  constructor(surroundings: Surroundings, sale: HostedSale, named: readonly NamedServer[]) {
    this.#surroundings = surroundings;
    this.#sale = sale;
    this.#named = named;
    this.#run = `run-${Math.round(surroundings.timeline.nowMs)}`;
    this.#runtime = surroundings.timeline.world.runtime(this.#run);
    this.#post = surroundings.vendor.connect(this.#runtime);
  }

  async register(): Promise<void> {
    await this.#tryHostedServer();
    for (const { rank } of this.#named) await this.#ask(rank);
  }

  /** Closes the hosted server of an accepted move, and takes its backup. */
  async takeBackup(): Promise<Backup> {
    await using connection = await this.#connectToHosted((await this.#ask(1)).hosted);
    const ask: ServerConnection['admin'] = (request) => connection.admin(request, this.#sale.adminSecret);
    const first = (await ask({ verb: 'backup', ledgerVersionMax: ledgerVersions.max })).result;
    const { records } = backupHeadSchema.parse(first['head']);
    let part = verbResults.backup.parse(first);
    const chunks = [...part.chunks];
    while (part.next !== null) {
      part = verbResults.backup.parse((await ask({ verb: 'backup', next: part.next })).result);
      chunks.push(...part.chunks);
    }
    const ledger = createLedger({ verifyLicense: () => {} });
    await ledger.restore(Readable.from(chunks.map((chunk) => Buffer.from(chunk, 'base64'))));

    const lines: string[] = [];
    while (lines.length < records)
      lines.push(...verbResults.usage.parse((await ask({ verb: 'usage', from: lines.length + 1 })).result).lines);
    return { ledger, usageLines: lines.slice(0, records) };
  }

  async callOff(): Promise<void> {
    const { key, adminSecret } = this.#sale;
    const body = await callOffBody({ key, atMs: this.#runtime.now() }, await adminKeyOf(adminSecret));
    await this.#post(moveCalls.callOff.path, body);
  }

  /** Reports the backup until the office signs the license. */
  async obtainLicense(backup: Backup): Promise<SignedMove> {
    const { moveId } = await this.#ask(1);
    for (;;) {
      const { issued } = await this.#ask(1, moveId);
      if (issued !== undefined) return { license: issued.license, backup };
      await this.#surroundings.timeline.pass(pollMs);
    }
  }

  /** Restores the backup on rank 1. The servers are not started. */
  async restore({ license, backup }: SignedMove): Promise<OwnServers> {
    const runtime = this.#runtime;
    const own = new OwnServers(this.#surroundings, this.#named, license);
    const [first] = own.servers;
    if (first === undefined) throw new Error('A move needs a server.');
    await restoreDataFolder({
      runtime,
      store: simulatedLogStore(first.disk, { runtime }),
      encodeConfiguration,
      usage: { fileSystem: first.disk.fileSystem({ runtime }), folder: usageDirectory },
      self: first.key,
      license: await verifyLicenses(license, vendorKey.publicKey),
      ledger: backup.ledger,
      usageLines: Readable.from([backup.usageLines]),
    });
    return own;
  }

  async #tryHostedServer(): Promise<void> {
    const { key, adminSecret } = this.#sale;
    const { trial } = moveCalls.moveSale.answer.parse(await this.#post(moveCalls.moveSale.path, { key }));
    await using connection = await this.#connectToHosted(trial);
    await connection.admin({ verb: 'me' }, adminSecret);
  }

  async #connectToHosted(
    hosted: MoveAnswer<'moveSale'>['trial'] | MoveAnswer<'move'>['hosted'],
  ): Promise<ServerConnection> {
    const { timeline, internet } = this.#surroundings;
    const [address] = hosted?.addresses ?? [];
    if (hosted === undefined || address === undefined) throw new Error('The office names no hosted server.');
    const transports = [internet.network.transport('setup')];
    const options = { vendorKey: vendorKey.publicKey, access: hosted.access, transports, runtime: this.#runtime };
    for (;;) {
      try {
        return await connectTo(address, options);
      } catch (error) {
        // The hosted server refuses the move's access until it has heard of the move.
        if (!isLicError(error, 'ACCESS_REFUSED')) throw error;
        await timeline.pass(pollMs);
      }
    }
  }

  async #ask(rank: number, backupOf?: string): Promise<MoveAnswer<'move'>> {
    const { key, adminSecret } = this.#sale;
    const server = this.#named[rank - 1]?.identity;
    if (server === undefined) throw new Error(`No server has rank ${rank}.`);
    const servers = this.#named.map(({ address }) => address);
    const fields = { licSetup: 1, key, servers, rank, run: `${this.#run}-${rank}`, backupOf } as const;
    const body = await moveBody(
      { ...fields, ledgerVersionMax: ledgerVersions.max },
      { server, administrator: await adminKeyOf(adminSecret) },
    );
    return moveCalls.move.answer.parse(await this.#post(moveCalls.move.path, body));
  }
}
