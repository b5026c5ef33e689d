import { sha256Hex } from '@lic/core';
import { errorMessage, LicError } from '@lic/interfaces';
import type { HostingPullAnswer, HostingPullBody } from '../hosting-protocol/hosting-pull.ts';
import { type HostingSecret, hostedIdentityOf, pullTokenOf } from '../hosting-protocol/hosting-secret.ts';
import { signedMoveOf, whyEnded } from '../issuing/places/sale.ts';
import { assertNoFork } from '../issuing/starting-point.ts';
import type { ErasureEntry } from '../journal/entries.ts';
import { firstAdminKeyOf } from '../sales/first-administrator.ts';
import {
  accessIdOf,
  fileNumberOf,
  foundRevisionOf,
  type HostedSale,
  renewUrlIn,
  revisionOf,
  saleWithLabel,
} from '../sales/hosted-sale.ts';
import type { ServiceContext } from '../sales/service-context.ts';
import { reachedNow } from '../store/clocks.ts';
import { folders } from '../store/documents.ts';
import { FileReplacement } from './file-replacement.ts';
import { mayHaveEarlierPool, noteLosses } from './found-pools.ts';
import { activeHosting, useGeneration } from './generations.ts';
import { issueForPresentKey } from './hosted-file.ts';
import { answerAfterMove, fieldsDuringMove, noteMove, noteRefusal } from './moving/move-pulls.ts';
import { noteAdmins } from './moving/present-admins.ts';
import { sealReceipt, unsealReceipt } from './receipt.ts';
import { FigureWriter } from './seat-figures.ts';

/** Answers the pulls of the vendor's hosting processes. */
export class HostingRequestHandler {
  readonly #context: ServiceContext;
  readonly #replacement: FileReplacement;
  readonly #figures: FigureWriter;
  /** The customer of each label that was found, which saves a search of the index. */
  readonly #customers = new Map<string, string>();
  /** The hash of the token that the last call of {@link authenticate} expected. */
  #tokenHash: string | undefined;
  #notedGeneration = 1;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#replacement = new FileReplacement(context);
    this.#figures = new FigureWriter(context.office.store, context.logger);
  }

  /** Ends the work that pulls have started in the background. */
  async close(): Promise<void> {
    await Promise.all([this.#replacement.close(), this.#figures.close()]);
  }

  /** Returns the active hosting secret, if this is its pull token. Throws `UNAUTHORIZED`. */
  async authenticate(token: string): Promise<HostingSecret> {
    const { office, startup } = this.#context;
    const catalog = await office.catalog();
    const hosting = catalog.hosting && (await activeHosting(office.store, catalog));
    const secret = hosting && (await startup.secret()).hostingSecret(hosting.generation);
    this.#tokenHash = secret && sha256Hex(pullTokenOf(secret));
    if (secret !== undefined && this.recognizes(token)) {
      await this.#noteGeneration(secret);
      return secret;
    }
    throw new LicError(
      'UNAUTHORIZED',
      "The hosting secret does not match the secret in the office, or the office's catalog has no hosting section. Export the secret again with `lic office hosting-secret`.",
    );
  }

  /** Whether a token was valid at the last pull. It reads nothing, and timing reveals nothing, since it compares hashes. */
  recognizes(token: string): boolean {
    return sha256Hex(token) === this.#tokenHash;
  }

  /**
   * Tells a process what a customer has. It takes no lock and writes nothing, except for a customer's first start, for
   * a move or new admins, and once after a restore or a new hosting secret. Its figures are stored in the background.
   *
   * @throws `NOT_FOUND`, `REQUEST_INVALID`, `SALE_ENDED` if the sale has never had a file, `NEEDS_CLERK` or `CATALOG_INVALID`.
   */
  async pull(body: HostingPullBody, secret: HostingSecret): Promise<HostingPullAnswer> {
    const { label, identity, knownFile, startId, isSecretCheck = false } = body;
    const { office, signers } = this.#context;
    if (identity !== (await hostedIdentityOf(secret, label)).publicKey)
      throw new LicError('REQUEST_INVALID', 'The identity key does not belong to the hosted server with this label.');
    const at = await reachedNow(office.store);
    const customer = await this.#find(label);
    if (!('history' in customer)) return this.#answerAfterErasure(customer, body);
    const recorded = await noteLosses(this.#context, customer, body);
    const found = isSecretCheck ? recorded : await this.#withFileFor(recorded, body, at);
    const noted = await noteMove(this.#context, found, body);
    const sale = await noteRefusal(this.#context, noted, body);
    if (!isSecretCheck) this.#replacement.ensure(secret);
    const afterMove = answerAfterMove(this.#context, sale, body);
    if (afterMove !== undefined) return afterMove;
    if (body.admins !== undefined) await noteAdmins(this.#context, sale, body.admins);
    if (body.figures !== undefined) this.#figures.offer(label, body.figures);
    const file = fileNumberOf(sale.history);
    // A sale that was entered again may have ended before it got a file.
    const sendsFile = !isSecretCheck && file !== knownFile && sale.head.sale === undefined;
    const renewUrl = renewUrlIn(await office.catalog());
    return {
      revision: revisionOf(sale.history),
      file,
      ...(sendsFile && { license: await office.store.readFile(sale.head.file) }),
      vendorKeys: signers.map(({ publicKey }) => publicKey),
      accessIds: [accessIdOf(label, sale.key)],
      hasEnded: whyEnded(sale, at) !== undefined,
      isFirstStart: startId !== undefined && (await this.#isFirstStart(sale, startId)),
      adminKey: await firstAdminKeyOf(sale, await this.#context.startup.secret()),
      receipt: sealReceipt(sale, await this.#context.startup.secret()),
      ...(renewUrl !== undefined && { renewUrl }),
      ...((await this.#mayRevokeSurplus(sale, body)) && { mayRevokeSurplus: true }),
      ...(await fieldsDuringMove(this.#context, sale)),
    };
  }

  /** The secret may have been exported from another copy of the office. If the write fails, the next pull retries. */
  async #noteGeneration({ generation }: HostingSecret): Promise<void> {
    if (generation === this.#notedGeneration) return;
    try {
      await useGeneration(this.#context.office.store, generation);
      this.#notedGeneration = generation;
    } catch (error) {
      this.#context.logger.warn('could not record the generation of the hosting secret', {
        reason: errorMessage(error),
      });
    }
  }

  /** A pool that the office does not know keeps running, so one that has missed its end must still learn of it. */
  #answerAfterErasure({ revision = 0 }: ErasureEntry, { knownFile = 0 }: HostingPullBody): HostingPullAnswer {
    const vendorKeys = this.#context.signers.map(({ publicKey }) => publicKey);
    return { revision, file: knownFile, vendorKeys, accessIds: [], hasEnded: true, isFirstStart: false };
  }

  async #find(label: string): Promise<HostedSale | ErasureEntry> {
    const { office, problems } = this.#context;
    const known = this.#customers.get(label);
    const scope = known === undefined ? { customers: [], mentioning: [label] } : { customers: [known] };
    const journal = await office.store.journal(scope);
    problems.noteForks(journal);
    const erasure = [...journal.customers.values()].find((one) => one.erasure?.labels.includes(label))?.erasure;
    if (erasure !== undefined) return erasure;
    const sale = saleWithLabel(journal, label);
    if (sale === undefined) throw new LicError('NOT_FOUND', 'The office has no hosted customer with this label.');
    this.#customers.set(label, sale.customer);
    // No file has all orders of a fork, so the process keeps the one that it has.
    if (signedMoveOf(sale) === undefined) assertNoFork(sale.history.licenses);
    return sale;
  }

  /** Makes sure that the sale's last file names this identity key. A sale that has ended keeps its file. */
  async #withFileFor(sale: HostedSale, { identity, receipt }: HostingPullBody, at: string): Promise<HostedSale> {
    if (signedMoveOf(sale) !== undefined) return sale;
    const [server] = sale.head.servers;
    const hasPool = server !== undefined || foundRevisionOf(sale.history) > 0;
    if (server?.key === identity || (hasPool && whyEnded(sale, at) !== undefined)) return sale;
    const lost = server === undefined ? unsealReceipt(receipt, sale, await this.#context.startup.secret()) : undefined;
    await issueForPresentKey(this.#context, sale, lost?.vendorKeyId);
    const issued = await this.#find(sale.label);
    if ('history' in issued) return issued;
    throw new LicError('SALE_ENDED', 'The customer was erased.');
  }

  /** A restore may have lost the order that pays for the surplus. Few pulls report one, so the others save these reads. */
  async #mayRevokeSurplus(sale: HostedSale, { figures }: HostingPullBody): Promise<boolean> {
    const { restores, startup } = this.#context;
    const hasSurplus = figures?.features.some(({ surplus }) => surplus !== undefined) === true;
    return hasSurplus && !startup.isRestoreUnrecorded && !(await restores.needsApproval(sale));
  }

  /** Records a customer's first start, and tests whether it has this id. After a restore, an earlier one may be lost. */
  async #isFirstStart(sale: HostedSale, startId: string): Promise<boolean> {
    const { office, restores, startup } = this.#context;
    const { store } = office;
    const document = `${folders.firstStarts}/${sale.label}`;
    const read = async (): Promise<string | undefined> => (await store.read(document))?.toString();
    const record = async (): Promise<string> => {
      const rival = await read();
      if (rival !== undefined) return rival;
      await store.restoreWatch.advance();
      await store.write(document, startId);
      return startId;
    };
    await startup.complete();
    const first = (await read()) ?? (await store.exclusively(record, sale.customer));
    return first === startId && (await restores.isComplete(sale)) && !(await mayHaveEarlierPool(this.#context, sale));
  }
}
