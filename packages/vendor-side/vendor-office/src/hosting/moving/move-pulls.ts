// What a move changes in the pulls of hosting processes.
import type { HostingPullAnswer, HostingPullBody } from '../../hosting-protocol/hosting-pull.ts';
import { saleIn, signedMoveOf } from '../../issuing/places/sale.ts';
import { type HostedSale, revisionOf, wasHosted } from '../../sales/hosted-sale.ts';
import { readSale } from '../../sales/sales.ts';
import type { ServiceContext } from '../../sales/service-context.ts';
import { acceptedMachines, type Ending, readMove, writeMove } from './move-document.ts';
import { moveAccessIdOf, moveEntriesOf, openMoveOf } from './move-state.ts';
import { isAnyOutdated } from './move-versions.ts';
import { readMovedKeys, writeMovedKeys } from './moved-keys.ts';
import { Moves } from './moves.ts';

/** The whole answer for a customer who has moved out. It has no file, and counts as ended, so its data may be erased. */
export function answerAfterMove(
  { signers }: ServiceContext,
  sale: HostedSale,
  { knownFile = 0 }: HostingPullBody,
): HostingPullAnswer | undefined {
  const id = signedMoveOf(sale);
  if (id === undefined) return undefined;
  return {
    revision: revisionOf(sale.history),
    file: knownFile,
    vendorKeys: signers.map(({ publicKey }) => publicKey),
    accessIds: [],
    hasEnded: true,
    isFirstStart: false,
    move: { id, isSigned: true },
  };
}

/** The fields that replace those of the usual answer while a move is accepted. */
export async function fieldsDuringMove(
  { office }: ServiceContext,
  sale: HostedSale,
): Promise<Pick<HostingPullAnswer, 'accessIds' | 'move' | 'moveSigners'> | undefined> {
  const open = openMoveOf(sale);
  if (open === undefined) return undefined;
  const fields = { accessIds: [moveAccessIdOf(sale, open.id)], move: { id: open.id, isSigned: false } };
  // If the new servers may have their license, the hosted one has to close, whoever has asked for the move.
  if (await new Moves(office).mayBeSigned(sale, open)) return fields;
  const present = acceptedMachines(await readMove(office.store, sale), open);
  return { ...fields, moveSigners: [...new Set(present.flatMap(({ signer }) => signer ?? []))] };
}

/**
 * Calls off a move that a process has refused, or whose ledger requires personal keys or is too new for the machines,
 * unless the move may be signed. The pull's answer then closes nothing. Returns the sale as it is afterwards.
 */
export async function noteRefusal(
  { office, logger }: ServiceContext,
  known: HostedSale,
  { refusedMove, admins }: HostingPullBody,
): Promise<HostedSale> {
  const { customer } = known;
  const moves = new Moves(office);
  const endingOf = async (sale: HostedSale): Promise<Ending | undefined> => {
    const open = openMoveOf(sale);
    if (open === undefined || (await moves.mayBeSigned(sale, open))) return undefined;
    if (open.id === refusedMove) return { by: 'customer', isSignerRemoved: true };
    if (admins?.requiresKeys === true) return { by: 'customer', requiresKeys: true };
    const machines = acceptedMachines(await readMove(office.store, sale), open);
    return isAnyOutdated(machines, admins) ? { by: 'customer', isOutdated: true } : undefined;
  };
  if ((await endingOf(known)) === undefined) return known;

  await office.store.exclusively(async (journal) => {
    const sale = saleIn(journal, customer);
    if (!wasHosted(sale)) return;
    const ending = await endingOf(sale);
    if (ending === undefined) return;
    await moves.callOff(sale, ending);
    logger.warn(`a move was cancelled because ${reasonOf(ending)}`, { customer });
  }, customer);
  const sale = await readSale(office.store, customer);
  return wasHosted(sale) ? sale : known;
}

function reasonOf({ isOutdated, requiresKeys }: Ending): string {
  if (isOutdated === true) return 'the version of lic on a new server is too old';
  if (requiresKeys === true) return 'the customer requires personal keys';
  return "the request was not signed by one of the customer's admins";
}

/** Records what a process says about a move, and returns the sale as it is then. A repeat writes nothing. */
export async function noteMove(
  context: ServiceContext,
  known: HostedSale,
  { closedFor, knownMove, validKeys }: HostingPullBody,
): Promise<HostedSale> {
  const moveId = knownMove ?? closedFor;
  if (moveId === undefined) return known;
  const isClosed = closedFor === moveId;
  const { office, startup, logger } = context;
  const { store } = office;
  const { customer } = known;
  const moves = new Moves(office);
  const isNews = async (sale: HostedSale): Promise<boolean> => {
    if (signedMoveOf(sale) !== undefined) return false;
    if (openMoveOf(sale)?.id !== moveId) return !moveEntriesOf(sale).some(({ id }) => id === moveId);
    if (!isClosed) return false;
    if (validKeys !== undefined && validKeys.join() !== (await readMovedKeys(store, sale, moveId))?.join()) return true;
    const { closed } = await readMove(store, sale);
    return closed?.moveId !== moveId || closed.restoreId !== (await moves.lastRestoreId());
  };
  await startup.complete();
  if (!(await isNews(known))) return known;

  await store.exclusively(async (journal) => {
    const sale = saleIn(journal, customer);
    if (!wasHosted(sale) || !(await isNews(sale))) return;
    // A restore has lost this move, and maybe its license. An answer without it would open a second pool.
    if (openMoveOf(sale)?.id !== moveId) await moves.record(sale, { step: 'found', id: moveId });
    // The list of moves has only the customers with a document.
    if (!isClosed) return writeMove(store, await readMove(store, sale));
    // The closing allows the signature, so the keys are stored first.
    if (validKeys !== undefined) await writeMovedKeys(store, sale, { moveId, keys: validKeys });
    const closed = { moveId, restoreId: await moves.lastRestoreId() };
    await writeMove(store, { ...(await readMove(store, sale)), closed });
    logger.info('a hosted server was closed so that its seats can be moved', { customer });
  }, customer);
  const sale = await readSale(store, customer);
  return wasHosted(sale) ? sale : known;
}
