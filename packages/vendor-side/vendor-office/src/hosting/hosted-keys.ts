import { LicError } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import * as z from 'zod';
import { labelOfAccessId } from '../hosting-protocol/hosting-pull.ts';
import { accessSecretOf } from '../hosting-protocol/hosting-secret.ts';
import { publicKeyOfAccessId } from '../hosting-protocol/personal-key-checks.ts';
import { dayOf } from '../input/calendar.ts';
import { paidUntil, saleIfAny, signedMoveOf, whyEnded } from '../issuing/places/sale.ts';
import { accessIdOf, addressFor, type HostedSale, renewUrlIn, wasHosted } from '../sales/hosted-sale.ts';
import { type ServiceContext, unknownKey, wrongKind } from '../sales/service-context.ts';
import { unknownToken } from '../sales/token.ts';
import { reachedNow } from '../store/clocks.ts';
import { featureNamesOf } from './feature-names.ts';
import { activeHosting } from './generations.ts';
import { issueHostedFile } from './hosted-file.ts';
import type { HostedRecord, KeyRequest, TokenRequest } from './messages.ts';
import { openMoveOf } from './moving/move-state.ts';
import { assertKeyMoved } from './moving/moved-keys.ts';
import { type KeyedSale, saleOfPersonalKey } from './personal-keys.ts';

const tokenPurpose = 'hosted';
/**
 * Of the records with one `licenseId`, a client uses that with the highest `issuedAtMs`, which it never reads as a time.
 * With this lead, a personal key outranks a license key of the whole machine, and a later personal key an earlier one.
 */
const personalLeadMs = 36_500 * dayMs;
const claimSchema = z.object({ customer: z.string(), accessId: z.string(), moveId: z.string().optional() });

/** The content of a token for hosted seats. */
type HostedClaim = z.infer<typeof claimSchema>;

type Purpose = Pick<TokenRequest, 'forAdministration'>;

/**
 * Exchanges the keys and tokens of hosted seats for records. It records no machine. After a move, the records
 * have the addresses of the customer's own servers, and no `access`.
 */
export class HostedKeys {
  readonly #context: ServiceContext;

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /**
   * Activates a license key or a personal key for hosted seats. The first use issues the customer's first file. Resolves
   * to undefined for another kind of key, if the request has a host id.
   *
   * @throws `SALE_ENDED`, `NEEDS_CLERK`, `NO_COMMON_VENDOR_KEY`, and as `Activations.find` does.
   */
  async activate(request: KeyRequest): Promise<HostedRecord | undefined> {
    const { vendorKeys, forAdministration } = request;
    const context = this.#context;
    const found = await this.#find(request);
    if (found === undefined) return undefined;
    const { sale, accessId } = found;
    const whyNot = whyEnded(sale, await reachedNow(context.office.store));
    if (whyNot !== undefined) return this.#recordAfterEnd(sale, whyNot, { forAdministration });
    assertNotMoving(sale);
    if (sale.head.sale !== undefined)
      await issueHostedFile(context, sale, context.signerFor(vendorKeys)).catch((error: unknown) =>
        context.problems.rethrow(sale.customer, error),
      );
    else if (!vendorKeys.includes(sale.head.keyId))
      throw new LicError(
        'NO_COMMON_VENDOR_KEY',
        'The vendor signed this license with a key that this product does not recognize. Update the product, or contact the vendor.',
      );
    context.logger.info('a key for hosted seats was activated', { customer: sale.customer });
    return this.#recordFor(sale, accessId, { forAdministration });
  }

  async #find({ key, vendor, hostId, forAdministration }: KeyRequest): Promise<KeyedSale | undefined> {
    // For an administrator, the search for a license key refuses a personal key with advice.
    if (forAdministration !== true && (await this.#context.isPersonalKey(key)))
      return saleOfPersonalKey(this.#context, key, vendor);
    const sale = await this.#context.saleOf(key, undefined);
    if (!wasHosted(sale)) {
      if (hostId === undefined) throw wrongKind(sale.kind, 'hosted');
      return undefined;
    }
    if (sale.start.sale?.vendor !== vendor) throw unknownKey();
    return { sale, accessId: accessIdOf(sale.label, sale.key) };
  }

  /** The content of a token. Undefined unless this office has made it for hosted seats. */
  async claimOf(token: string): Promise<HostedClaim | undefined> {
    const secret = await this.#context.startup.secret();
    return claimSchema.safeParse(secret.unseal(token, tokenPurpose)).data;
  }

  /**
   * Makes the next record, with the catalog's present addresses. It takes no lock and writes nothing.
   *
   * @throws `LICENSE_KEY_UNKNOWN` if the key was replaced or had ended before a move, `SALE_ENDED`, `NEEDS_CLERK` during a move, or
   * `ACTIVATION_UNAVAILABLE` after a restore.
   */
  async refresh({ customer, accessId, moveId }: HostedClaim, purpose: Purpose = {}): Promise<HostedRecord> {
    const { office, problems, restores, startup } = this.#context;
    const journal = await office.store
      .journal({ customers: [customer] })
      .catch((error: unknown) => problems.rethrow(customer, error));
    problems.noteForks(journal);
    const sale = saleIfAny(journal, customer);
    // The pool of a sale that a restore has lost still runs, and the sale may be entered again.
    if (sale === undefined || !wasHosted(sale))
      throw startup.isRestoreUnrecorded || (await restores.isPending()) ? restored() : unknownToken();
    // A restore has lost the move. The hosted addresses would take the product away from the customer's own servers.
    if (moveId !== undefined && signedMoveOf(sale) === undefined) throw restored();

    const isCurrent = isCurrentAccess(sale, accessId);
    const whyNot = whyEnded(sale, await reachedNow(office.store));
    if (isCurrent && whyNot === undefined) {
      assertNotMoving(sale);
      return this.#recordFor(sale, accessId, purpose);
    }
    const isRecorded = sale.history.activity?.some(
      (one) => one.type === 'key' && accessIdOf(sale.label, one) === accessId,
    );
    if (!isCurrent && isRecorded === true) throw replacedKey();
    // A restore may have lost the token's key or a renewal, both of which the hosting process still has.
    if (startup.isRestoreUnrecorded || (await restores.needsApproval(sale))) throw restored();
    // The token's key has replaced the first one in the lost time, and the pool's next pull brings it back.
    if (!isCurrent && labelOfAccessId(accessId) === sale.label && sale.key.number === 1) throw restored();
    if (!isCurrent || whyNot === undefined) throw unknownToken();
    if (isPersonal(accessId)) throw new LicError('SALE_ENDED', whyNot);
    return this.#recordAfterEnd(sale, whyNot, purpose);
  }

  /** The record leads to no seat, because pulls say that the sale has ended. Throws `SALE_ENDED` for a product. */
  async #recordAfterEnd(sale: HostedSale, reason: string, { forAdministration }: Purpose): Promise<HostedRecord> {
    const hasHostedServer = sale.kind === 'hosted' && sale.head.servers.length > 0 && openMoveOf(sale) === undefined;
    if (forAdministration !== true || !hasHostedServer) throw new LicError('SALE_ENDED', reason);
    const renewUrl = renewUrlIn(await this.#context.office.catalog());
    const record = await this.#recordOf(sale, accessIdOf(sale.label, sale.key));
    return { ...record, lapse: { reason, renewUrl } };
  }

  /** Only products get the features. An administrator's command doesn't need them, and limits the answer's size. */
  async #recordFor(sale: HostedSale, accessId: string, { forAdministration }: Purpose): Promise<HostedRecord> {
    const record = await this.#recordOf(sale, accessId);
    return forAdministration === true ? record : { ...record, features: featureNamesOf(sale) };
  }

  async #recordOf(sale: HostedSale, accessId: string): Promise<HostedRecord> {
    const { customer, label, head } = sale;
    const { office, startup } = this.#context;
    const secret = await startup.secret();
    const nowMs = Math.floor(office.store.runtime.now());
    const lastPaidDay = paidUntil(head);
    return {
      kind: 'hosted',
      licenseId: `hosted-${label}`,
      licensee: head.licensee,
      issuedAtMs: isPersonal(accessId) ? nowMs + personalLeadMs : nowMs,
      token: secret.seal({ customer, accessId, moveId: signedMoveOf(sale) } satisfies HostedClaim, tokenPurpose),
      ...(lastPaidDay !== null && { paidUntilMs: (dayOf(lastPaidDay) + 1) * dayMs }),
      refreshAtMs: nowMs + dayMs,
      ...(await this.#wayToSeats(sale, accessId)),
    };
  }

  async #wayToSeats(sale: HostedSale, id: string): Promise<Pick<HostedRecord, 'addresses' | 'access'>> {
    const { kind, label, head } = sale;
    if (kind !== 'hosted') {
      const publicKey = publicKeyOfAccessId(id);
      if (publicKey !== undefined) await assertKeyMoved(this.#context.office.store, sale, publicKey);
      return { addresses: head.servers.map(({ address }) => address) };
    }
    const { office } = this.#context;
    const { addresses, generation } = await activeHosting(office.store, await office.catalog());
    const secret = (await this.#context.startup.secret()).hostingSecret(generation);
    return {
      addresses: addresses.map((address) => addressFor(address, label)),
      access: { id, secret: accessSecretOf(secret, id) },
    };
  }
}

const isPersonal = (accessId: string): boolean => publicKeyOfAccessId(accessId) !== undefined;

/** A personal key outlasts the license key. Only the customer's ledger knows whether it has ended. */
function isCurrentAccess({ label, key }: HostedSale, accessId: string): boolean {
  return isPersonal(accessId) ? labelOfAccessId(accessId) === label : accessIdOf(label, key) === accessId;
}

/** The hosted server refuses every user during a move, and only the service can say why. */
function assertNotMoving(sale: HostedSale): void {
  if (openMoveOf(sale) === undefined) return;
  throw new LicError(
    'NEEDS_CLERK',
    "The seats are being moved to your organization's own license servers, and your license key stays valid. Try again in ten minutes, and contact your administrator if the problem persists.",
  );
}

function restored(): LicError {
  return new LicError(
    'ACTIVATION_UNAVAILABLE',
    "The vendor's records were restored from a backup, and are being checked. This machine remains activated.",
  );
}

function replacedKey(): LicError {
  return new LicError('LICENSE_KEY_UNKNOWN', 'The license key was replaced. Activate again with the new key.');
}
