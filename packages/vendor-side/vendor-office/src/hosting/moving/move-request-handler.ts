import { keyIdOf, type LicenseSigner } from '@lic/core';
import { endpointOf } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { accessSecretOf, hostedIdentityOf } from '../../hosting-protocol/hosting-secret.ts';
import { assertRunning, type SaleState, signedMoveOf } from '../../issuing/places/sale.ts';
import { planIssue } from '../../issuing/plan-issue.ts';
import type { MoveEntry } from '../../journal/entries.ts';
import type { Journal } from '../../journal/journal.ts';
import { scopeOf } from '../../office/office.ts';
import { changeFor, readCustomerState } from '../../office/order-change.ts';
import type { Activations } from '../../sales/activations.ts';
import { accessIdOf, addressFor, type HostedSale, wasHosted } from '../../sales/hosted-sale.ts';
import type { ServiceContext } from '../../sales/service-context.ts';
import { type MoveAnswer, type MoveBody, signerOfCallOff, signerOfMove } from '../../servers/move-messages.ts';
import { addressOf, rollCall, withRegistration } from '../../servers/registrations.ts';
import { pullAgeMsMax, type ServerRequestHandler } from '../../servers/server-request-handler.ts';
import { reachedNow } from '../../store/clocks.ts';
import type { OfficeStore } from '../../store/office-store.ts';
import { activeHosting } from '../generations.ts';
import { issueForPresentKey } from '../hosted-file.ts';
import { acceptedMachines, type Ending, type MoveDocument, readMove, removeMove, writeMove } from './move-document.ts';
import { moveAccessIdOf, openMoveOf } from './move-state.ts';
import { isAnyOutdated, versionKnownBy } from './move-versions.ts';
import { Moves, moveOrderOf, moveSigned } from './moves.ts';
import { readAdminTest, readReport } from './present-admins.ts';

const withVendor =
  'The request was sent. Waiting for the vendor to accept it. You can interrupt this command and rerun it later.';

const tooOld =
  'is too old for seats that have had personal keys. The seats remain on the hosted server. Upgrade lic on all new servers, and rerun this command there.';

const keysRequired =
  "personal keys are required, and your own servers can't check them: they serve anyone who can reach them, under the user name that the program reports. The seats remain on the hosted server. To give up that protection, run `lic user require off`, wait a minute, and rerun this command.";

/** Answers the requests with which `lic setup` moves a hosted customer out. move-messages.ts has their order. */
export class MoveRequestHandler {
  readonly #activations: Activations;
  readonly #context: ServiceContext;
  readonly #store: OfficeStore;
  readonly #servers: ServerRequestHandler;
  readonly #moves: Moves;

  constructor(activations: Activations, servers: ServerRequestHandler) {
    this.#activations = activations;
    this.#context = activations.context;
    this.#store = activations.office.store;
    this.#servers = servers;
    this.#moves = new Moves(activations.office);
  }

  /** Tells a machine what it needs for its checks. Throws as `Activations.find` does, or `SALE_ENDED`. */
  async sale({ key }: MoveBody<'moveSale'>): Promise<MoveAnswer<'moveSale'>> {
    const sale = await this.#find(key);
    const { customer, label } = sale;
    if (signedMoveOf(sale) !== undefined) return { ...(await this.#servers.sale({ key })), customer, label };
    assertRunning(sale, await reachedNow(this.#store));
    const { vendor } = await this.#activations.sales.sale(customer);
    const open = openMoveOf(sale);
    const accepted = open?.servers?.map(({ address }) => address);
    const servers = accepted ?? (await readMove(this.#store, sale)).machines.at(-1)?.servers ?? [];
    const trial = open === undefined ? await this.#wayForTrial(sale) : undefined;
    const nowMs = this.#store.runtime.now();
    return {
      vendor,
      nowMs,
      isIssued: false,
      servers,
      identities: [],
      customer,
      label,
      trial,
      checksLedgerVersion: true,
    };
  }

  /**
   * Registers a machine, and takes the move as far as it can go.
   *
   * @throws `FORBIDDEN` without the administrator's proof, `NEEDS_CLERK` once the move was called off,
   * `REQUEST_INVALID`, `REGISTRATION_REPLACED`, and as {@link sale} does.
   */
  async move(body: MoveBody<'move'>): Promise<MoveAnswer<'move'>> {
    const found = await this.#find(body.key);
    const adminKey = await signerOfMove(body);
    if (signedMoveOf(found) !== undefined) return this.#signed(found, body);
    await this.#assertAdministrator(found, adminKey);
    await this.#ensureFile(found);

    // The locks of the identity keys are those that the order for these servers needs.
    const scope = scopeOf(moveOrderOf(found.customer, openMoveOf(found)?.servers ?? []));
    const advance = async (journal: Journal): Promise<MoveAnswer<'move'> | undefined> => {
      const sale = movable(await this.#context.lockedSaleOf(journal, body.key, undefined));
      if (signedMoveOf(sale) !== undefined) return undefined;
      await this.#assertAdministrator(sale, adminKey);
      return this.#advance(sale, body);
    };
    const answer = await this.#store.change(
      async (journal) => ({ entries: [], result: await advance(journal) }),
      scope,
    );
    return answer ?? this.#signed(await this.#find(body.key), body);
  }

  /**
   * Calls a move off for any admin of the customer, without a hosting process. It may be repeated.
   *
   * @throws `MOVE_SIGNED`, `FORBIDDEN`, `NEEDS_CLERK` after a restore, `REQUEST_INVALID`, or as `Activations.find` does.
   */
  async callOff(body: MoveBody<'callOff'>): Promise<MoveAnswer<'callOff'>> {
    const { customer } = await this.#find(body.key);
    const adminKey = await signerOfCallOff(body);
    if (Math.abs(body.atMs - this.#store.runtime.now()) > pullAgeMsMax)
      throw new LicError('REQUEST_INVALID', "This machine's clock differs from the vendor's by more than an hour.");
    const wasMoving = await this.#store.exclusively(async (journal) => {
      const sale = movable(await this.#context.lockedSaleOf(journal, body.key, undefined));
      if (signedMoveOf(sale) !== undefined) throw moveSigned();
      await this.#assertAdministrator(sale, adminKey);
      const open = openMoveOf(sale);
      if (open !== undefined && (await this.#moves.mayBeSigned(sale, open))) throw lostInRestore();
      return this.#moves.callOff(sale, { by: 'customer' });
    }, customer);
    if (!wasMoving) return { wasMoving, message: 'No move is pending. The seats remain on the hosted server.' };
    this.#context.logger.info('a move was cancelled by the customer', { customer });
    return { wasMoving, message: 'The move was cancelled. The seats remain on the hosted server.' };
  }

  /** Runs under the customer's lock. Undefined once the license is signed. */
  async #advance(sale: HostedSale, body: MoveBody<'move'>): Promise<MoveAnswer<'move'> | undefined> {
    assertRunning(sale, await reachedNow(this.#store));
    const open = openMoveOf(sale);
    const document = await this.#register(sale, body, open);
    if (open === undefined) {
      const { missing } = rollCall(document.machines, body);
      if (missing.length === 0) return { state: 'waiting', message: withVendor };
      return { state: 'registering', message: `This server is registered. Waiting for ${missing.join(', ')}.` };
    }
    // A report from before a restore does not count, since a call-off may have followed it.
    const { closed } = document;
    const isClosed = closed?.moveId === open.id && closed.restoreId === (await this.#moves.lastRestoreId());
    const hasBackup = body.rank === 1 && body.backupOf === open.id;
    if (isClosed && hasBackup) {
      await this.#sign(sale, open);
      return undefined;
    }
    const message = hasBackup
      ? 'The first of your new servers has backed up the hosted server. Waiting for confirmation that the hosted server is closed.'
      : 'The vendor has accepted the move. Waiting for the first of your new servers to back up the hosted server.';
    const hosted = await this.#wayToHosted(sale, open, versionKnownBy([body, ...acceptedMachines(document, open)]));
    return { state: 'accepted', message, moveId: open.id, hosted };
  }

  async #register(sale: HostedSale, body: MoveBody<'move'>, open: MoveEntry | undefined): Promise<MoveDocument> {
    const before = await readMove(this.#store, sale);
    const ended = before.endedRuns.find(({ run }) => run === body.run);
    if (ended !== undefined) throw calledOff(ended);
    if (open === undefined) await this.#assertSuitable(sale, body);
    else assertAccepted(open, body);
    const machines = withRegistration(before.machines, { ...body, at: this.#store.now(), signer: body.admin?.key });
    if (machines !== before.machines) await writeMove(this.#store, { ...before, machines });
    return { ...before, machines };
  }

  async #sign(sale: HostedSale, { id: moveId, servers = [], by }: MoveEntry): Promise<void> {
    const { office, logger, problems } = this.#context;
    const { customer } = sale;
    await this.#context.assertApproved(sale);
    const order = moveOrderOf(customer, servers);
    const signer = this.#signerOf(sale);
    const { entry } = await this.#store
      .change(async (journal) => {
        const state = await readCustomerState(office, journal, customer);
        const planned = planIssue(order, { ...state, moveId });
        // The vendor's admin has confirmed the warnings by accepting the move.
        return changeFor({ ...planned, order }, state, { store: this.#store, signer, confirmed: true, by });
      }, scopeOf(order))
      .catch((error: unknown) => problems.rethrow(customer, error));
    await this.#context.restores.outdateBackups();
    await removeMove(this.#store, customer);
    logger.info('a hosted customer has moved to its own servers', { customer, file: entry.file });
  }

  async #signed(sale: HostedSale, { identity }: MoveBody<'move'>): Promise<MoveAnswer<'move'>> {
    return { state: 'signed', moveId: signedMoveOf(sale), ...(await this.#servers.issued(sale.customer, identity)) };
  }

  /** It has only what an activation gives to every holder of the key. */
  async #wayForTrial(sale: HostedSale): Promise<MoveAnswer<'moveSale'>['trial']> {
    const { addresses, secret } = await this.#hosting(sale);
    const id = accessIdOf(sale.label, sale.key);
    return {
      addresses: addresses.map((address) => addressFor(address, sale.label)),
      access: { id, secret: accessSecretOf(secret, id) },
      vendorKeys: this.#context.signers.map(({ publicKey }) => publicKey),
    };
  }

  async #wayToHosted(
    sale: HostedSale,
    { id: moveId }: MoveEntry,
    ledgerVersionMax: number,
  ): Promise<MoveAnswer<'move'>['hosted']> {
    const { addresses, secret, serverKey } = await this.#hosting(sale);
    const id = moveAccessIdOf(sale, moveId);
    return {
      addresses: addresses.map((address) => addressFor(address, sale.label)),
      access: { id, secret: accessSecretOf(secret, id) },
      serverKey,
      ledgerVersionMax,
      license: await this.#store.readFile(sale.head.file),
      vendorKey: this.#signerOf(sale).publicKey,
    };
  }

  /** A key that was never used has no file yet, and one from before a new hosting secret names another server key. */
  async #ensureFile(sale: HostedSale): Promise<void> {
    const { serverKey } = await this.#hosting(sale);
    if (sale.head.servers[0]?.key !== serverKey) await issueForPresentKey(this.#context, sale);
  }

  async #hosting({ label }: HostedSale) {
    const { office } = this.#context;
    const { addresses, generation } = await activeHosting(office.store, await office.catalog());
    const secret = (await this.#context.startup.secret()).hostingSecret(generation);
    return { addresses, secret, serverKey: (await hostedIdentityOf(secret, label)).publicKey };
  }

  /** The vendor key that the customer's products know. */
  #signerOf({ head }: HostedSale): LicenseSigner {
    const signer = this.#context.signers.find(({ publicKey }) => keyIdOf(publicKey) === head.keyId);
    if (signer !== undefined) return signer;
    throw new LicError('NEEDS_CLERK', 'The service does not have the vendor key for this license. Contact the vendor.');
  }

  async #assertAdministrator(sale: HostedSale, adminKey: string | undefined): Promise<void> {
    const isAdmin = await readAdminTest(this.#context, sale);
    if (adminKey !== undefined && isAdmin(adminKey)) return;
    throw new LicError(
      'FORBIDDEN',
      adminKey === undefined
        ? 'The license key is shared with all users, so moving hosted seats also requires the secret of an administrator with the admin role.'
        : "The secret you entered is not the current secret of an administrator with the admin role. The vendor checks the secret against the hosted server's last report, so if the administrator was just added, rerun the command in a minute. If the secret is lost, ask the vendor to replace the first administrator's secret.",
    );
  }

  async #assertSuitable(sale: HostedSale, body: MoveBody<'move'>): Promise<void> {
    const report = await readReport(this.#context, sale);
    if (report?.requiresKeys === true)
      throw new LicError('REQUEST_INVALID', `The seats can't move because ${keysRequired}`);
    if (isAnyOutdated([body], report)) throw new LicError('REQUEST_INVALID', `This machine's lic ${tooOld}`);
    const count = body.servers.length;
    const { serverCounts } = await this.#context.office.catalog();
    if (serverCounts.includes(count)) return;
    throw new LicError(
      'REQUEST_INVALID',
      `This vendor issues licenses for ${serverCounts.join(' or ')} servers, not ${count}. Specify the servers with --servers.`,
    );
  }

  async #find(key: string): Promise<HostedSale> {
    return movable(await this.#context.saleOf(key, undefined));
  }
}

function movable(sale: SaleState): HostedSale {
  if (wasHosted(sale)) return sale;
  const advice =
    sale.kind === 'servers'
      ? 'for license servers, so there are no hosted seats to move'
      : 'for desktops. Enter it in the product';
  throw new LicError('LICENSE_KEY_WRONG_KIND', `This license key is ${advice}.`);
}

/** Only the machines that the vendor has seen may go on. */
function assertAccepted({ servers }: MoveEntry, body: MoveBody<'move'>): void {
  if (servers === undefined) throw lostInRestore();
  const own = servers[body.rank - 1];
  if (own?.key === body.identity && endpointOf(own.address) === endpointOf(addressOf(body))) return;
  throw new LicError(
    'NEEDS_CLERK',
    `The vendor has accepted a move to ${servers.map(({ address }) => address).join(', ')}, but this machine's address, identity key or rank differs from the accepted request. To move to other machines, cancel that move first.`,
  );
}

function calledOff({ by, isSignerRemoved, isOutdated, requiresKeys }: Ending): LicError {
  if (requiresKeys === true) return new LicError('NEEDS_CLERK', `This move was cancelled because ${keysRequired}`);
  if (isOutdated === true)
    return new LicError('NEEDS_CLERK', `This move was cancelled because the version of lic on a new server ${tooOld}`);
  if (isSignerRemoved === true)
    return new LicError(
      'NEEDS_CLERK',
      'This move was cancelled because an administrator who requested it no longer has the admin role. The seats remain on the hosted server. To start again, rerun this command on each machine, using the secret of an administrator who has that role.',
    );
  return new LicError(
    'NEEDS_CLERK',
    by === 'vendor'
      ? 'The vendor declined or cancelled this move. The seats remain on the hosted server. Contact the vendor before you try again.'
      : 'Your administrator cancelled this move. The seats remain on the hosted server. To start again, rerun this command on each machine.',
  );
}

function lostInRestore(): LicError {
  return new LicError(
    'NEEDS_CLERK',
    "The vendor's records were restored from a backup and may be missing the license for this move. Contact the vendor.",
  );
}
