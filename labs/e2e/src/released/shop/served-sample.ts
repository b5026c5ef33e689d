// The office is reached only through public exports, commands and HTTP, which stay whatever becomes of its data.
import { readFile } from 'node:fs/promises';
import { lic, type Printed } from '@lic/command/src/testing/lic.ts';
import { keyIdOf, type License, verifyLicenses } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { PostgresStore } from '@lic/office-postgres';
import { runtime } from '@lic/runtime';
import { hourMs } from '@lic/runtime/internal/durations';
import { askHttp } from '@lic/support/http-client';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { ws } from '@lic/transport-ws';
import { OfficeService } from '@lic/vendor/service';
import { openOffice } from '@lic/vendor-commands/src/office/open-office.ts';
import { expect, onTestFinished, vi } from 'vitest';
import type { SampledRelease } from '../releases.ts';
import { activationOf } from '../sales.ts';
import { unpackSample } from '../sample.ts';
import { postForm, type ShopAnswers, type WaitingList } from './shop-sample.ts';

/** What {@link ServedSample.start} has opened. */
interface Opened {
  readonly answers: ShopAnswers;
  /** The office's directory or URL. */
  readonly office: string;
  readonly url: string;
  readonly staffUrl: string;
  readonly vendorKey: string;
  /** The copy of the sample. */
  readonly copy: TemporaryDirectory;
}

/** Today's service and commands on a copy of a sample's `shop/`, half an hour after the sample was written. */
export class ServedSample {
  readonly answers: ShopAnswers;
  readonly #opened: Opened;
  #newShopToken: string | undefined;

  private constructor(opened: Opened) {
    this.answers = opened.answers;
    this.#opened = opened;
  }

  /**
   * Serves a release's sample until the test ends.
   *
   * @param restore Selects the office in PostgreSQL. It gets the path of the dump, and resolves to the database's URL.
   * @param prepare Gets the office's directory or URL before today's code opens it.
   */
  static async start(
    release: SampledRelease,
    restore?: (dump: string) => Promise<string>,
    prepare?: (office: string) => Promise<void>,
  ): Promise<ServedSample> {
    // These callbacks run in reverse order.
    const copy = await unpackSample(release, restore === undefined ? 'shop/directory' : 'shop/postgres');
    onTestFinished(async () => {
      vi.useRealTimers();
      vi.unstubAllEnvs();
      await copy[Symbol.asyncDispose]();
    });
    const place = restore === undefined ? copy.at('office') : await restore(copy.at('office.sql'));
    await prepare?.(place);
    const read = (name: string): Promise<string> => readFile(copy.at(name), 'utf8');
    const answers: ShopAnswers = JSON.parse(await read('answers.json'));
    vi.setSystemTime(answers.atMs + hourMs / 2);
    // A database's real clock would be past the sample's paid periods, and it decides how many places a sale has.
    const databaseClock = vi.spyOn(PostgresStore.prototype, 'sharedTimeMs').mockImplementation(async () => Date.now());
    onTestFinished(() => databaseClock.mockRestore());
    vi.stubEnv('LIC_OFFICE_SECRET', copy.at('office.secret'));

    const office = await openOffice({ office: place, secret: copy.at('office.secret') });
    onTestFinished(() => office.store.close());
    const service = await OfficeService.open(office, { signers: [await read('vendor.key')], version: 'today' });
    onTestFinished(() => service.close());
    return new ServedSample({
      answers,
      office: place,
      url: await listen(service.handle),
      staffUrl: await listen(service.handleStaff),
      vendorKey: (await read('vendor.pub')).trim(),
      copy,
    });
  }

  /** Runs a command in the office itself, expects it to succeed, and resolves to its output. */
  async clerk(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.asClerk(...args);
    expect(code, stdout + stderr).toBe(0);
    return stdout.trim();
  }

  /** Runs a command in the office itself. */
  asClerk(...args: readonly string[]): Promise<Printed> {
    return lic(...args, '--office', this.#opened.office);
  }

  /** Runs a command at the service, with a token of the staff. */
  asMember(token: string, ...args: readonly string[]): Promise<Printed> {
    vi.stubEnv('LIC_OFFICE_TOKEN', token);
    return lic(...args, '--office', this.#opened.staffUrl);
  }

  /** The output of `lic customers NAME --json`. */
  async customer(name: string): Promise<unknown> {
    return JSON.parse(await this.clerk('customers', name, '--json'));
  }

  /** The terms of all licenses in a customer's last file, whose signatures are verified. */
  async lastFile(name: string): Promise<License> {
    const path = this.#opened.copy.at(`${name}.lic`);
    await this.clerk('customers', name, '-o', path);
    return (await verifyLicenses(await readFile(path, 'utf8'), this.#opened.vendorKey)).license;
  }

  /** The orders and the requests for servers that wait. */
  async orders(): Promise<WaitingList> {
    return JSON.parse(await this.clerk('office', 'orders', '--json'));
  }

  /** Accepts an order or a request with the reasons that the release has listed for it. */
  async accept(customer: string, reference: string): Promise<unknown> {
    const listed = this.answers.orders.waiting.find(({ order }) => order.reference === reference);
    const digest = listed === undefined ? [] : ['--digest', listed.digest];
    const decision = ['--accept', reference, ...digest, '-k', this.#opened.copy.at('vendor.key')];
    return JSON.parse(await this.clerk('office', 'orders', customer, ...decision, '--json'));
  }

  /** Posts an order with the shop's token, and resolves to the answer. */
  order(body: object, token = this.#newShopToken ?? this.answers.shopToken): Promise<unknown> {
    return this.#post('/v1/orders', body, token);
  }

  /** The first view of the staff's page, for a browser with this cookie. */
  async staffPage(cookie: string): Promise<string> {
    return (await fetch(`${this.#opened.staffUrl}/`, { headers: { cookie } })).text();
  }

  /** Posts a form of the staff's page in the session that the release has left open. */
  async submit(path: string, fields: Readonly<Record<string, string>>): Promise<void> {
    await postForm(this.#opened.staffUrl + path, fields, this.answers.cookies?.valid);
  }

  /** Gives the shop a new token, as an admin does after a restore. */
  async replaceShopToken(): Promise<void> {
    this.#newShopToken = await this.clerk('office', 'shop-token');
  }

  /** Activates the machine with this name, and resolves to the answer. */
  activate(key: string, machine: string): Promise<unknown> {
    return this.#post('/v1/activate', activationOf(key, machine, keyIdOf(this.#opened.vendorKey)));
  }

  /** Refreshes the machine that the release has activated, and resolves to the answer. */
  refresh(): Promise<unknown> {
    return this.#post('/v1/refresh', {
      token: this.answers.machineToken,
      vendorKeys: [keyIdOf(this.#opened.vendorKey)],
    });
  }

  async #post(path: string, body: object, token?: string): Promise<unknown> {
    const request = { body, headers: { connection: 'close' }, ...(token && { token }) };
    return (await askHttp(this.#opened.url + path, request)).body;
  }
}

/** Serves requests on loopback until the test ends, and resolves to their URL. */
async function listen(onRequest: OfficeService['handle']): Promise<string> {
  const listener = await ws()({ runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', {
    onRequest,
    onConnection: (connection) => connection.abort(),
  });
  onTestFinished(() => listener.close());
  return listener.address.replace(/^ws/, 'http');
}
