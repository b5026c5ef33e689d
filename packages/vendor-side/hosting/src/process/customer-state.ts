// The states of a hosted customer. The package's README has their tables, and a test compares those with this file.
import type { CustomerRecord } from './customer-record.ts';
import type { Refusal } from './refusals.ts';

/** What the stored record says about the sale. It decides to whom the customer is served. */
export type SaleState =
  | { readonly name: 'unknown' }
  | { readonly name: 'active' | 'lapsed'; readonly accessIds: readonly string[] }
  /** The sale has lapsed, and no server can show its reports. */
  | { readonly name: 'ended' }
  /** While a move is `fencing`, another process may still grant seats. Once it is `moving`, none can. */
  | { readonly name: 'fencing' | 'moving'; readonly accessIds: readonly string[]; readonly moveId: string }
  | { readonly name: 'closed' }
  | { readonly name: 'movedOut' };

/** What the customer's server does in this process. It decides whether an admitted caller is served now. */
export type ServerState =
  | { readonly name: 'asleep' | 'waking' | 'retired' }
  /** With a `moveId`, the server was started to serve only the backup of that move. */
  | { readonly name: 'serving'; readonly moveId: string | undefined }
  | { readonly name: 'failed'; readonly retryAtMs: number };

/** Whether a server can start with the record's license file. A `foreign` one belongs to another hosting secret. */
type FileState =
  | { readonly name: 'missing' | 'foreign' }
  | { readonly name: 'stored'; readonly askedAfterLossMs: number | undefined };

/** All that decides whether, and to whom, a customer is served. */
export interface CustomerState {
  readonly sale: SaleState;
  readonly server: ServerState;
  readonly file: FileState;
}

/** The state of a customer whose record has not been read. */
export const initialState: CustomerState = {
  sale: { name: 'unknown' },
  server: { name: 'asleep' },
  file: { name: 'missing' },
};

/** What happens to a customer's server. */
export type ServerEvent =
  | { readonly kind: 'wake' | 'stop' | 'repair' | 'retire' }
  | { readonly kind: 'serve'; readonly moveId: string | undefined }
  | { readonly kind: 'fail'; readonly retryAtMs: number };

/** The record was read or stored. */
interface RecordEvent {
  readonly kind: 'record';
  readonly record: CustomerRecord;
  readonly hasForeignFile: boolean;
  /** Whether the sale has ended and has no log, because it was erased or never used. */
  readonly isErased?: boolean;
}

/** What changes a customer's state. */
export type CustomerEvent =
  | ServerEvent
  | RecordEvent
  /** The process has taken the customer from all others, after it had stored this move. */
  | { readonly kind: 'fence'; readonly moveId: string };

/** The state after an event. */
export function nextState(state: CustomerState, event: CustomerEvent): CustomerState {
  switch (event.kind) {
    case 'record': {
      const sale = afterFence(saleStateOf(event), fencedMoveOf(state.sale));
      return { ...state, sale, file: fileStateOf(event.record, event.hasForeignFile) };
    }
    case 'fence':
      return { ...state, sale: afterFence(state.sale, event.moveId) };
    default:
      return { ...state, server: nextServerState(state.server, event) };
  }
}

function saleStateOf({ record, hasForeignFile, isErased = false }: RecordEvent): SaleState {
  const { sale } = record;
  if (sale === undefined) return { name: 'unknown' };
  const { move, hasEnded, accessIds } = sale;
  if (move?.isSigned === true) return { name: 'movedOut' };
  if (sale.isClosed === true) return { name: 'closed' };
  if (move !== undefined) return { name: 'fencing', moveId: move.id, accessIds: hasEnded ? [] : accessIds };
  if (!hasEnded) return { name: 'active', accessIds };
  // The office issues no file for a new hosting secret before a renewal.
  return isErased || hasForeignFile ? { name: 'ended' } : { name: 'lapsed', accessIds };
}

function afterFence(sale: SaleState, moveId: string | undefined): SaleState {
  return sale.name === 'fencing' && sale.moveId === moveId ? { ...sale, name: 'moving' } : sale;
}

function fileStateOf({ sale }: CustomerRecord, isForeign: boolean): FileState {
  if (sale?.license === undefined) return { name: 'missing' };
  return isForeign ? { name: 'foreign' } : { name: 'stored', askedAfterLossMs: sale.askedAfterLossMs };
}

function nextServerState(server: ServerState, event: ServerEvent): ServerState {
  if (server.name === 'retired') return server;
  switch (event.kind) {
    case 'wake':
      return server.name === 'serving' ? server : { name: 'waking' };
    case 'serve':
      return server.name === 'waking' ? { name: 'serving', moveId: event.moveId } : server;
    case 'stop':
      return server.name === 'failed' ? server : { name: 'asleep' };
    case 'fail':
      return { name: 'failed', retryAtMs: event.retryAtMs };
    case 'repair':
      return server.name === 'failed' ? { name: 'asleep' } : server;
    case 'retire':
      return { name: 'retired' };
  }
}

/** The move that the office has yet to sign or to call off. */
export function openMoveOf(sale: SaleState): string | undefined {
  return 'moveId' in sale ? sale.moveId : undefined;
}

/** The move for which no process can grant a seat or confirm a heartbeat any more. */
export function fencedMoveOf(sale: SaleState): string | undefined {
  return sale.name === 'moving' ? sale.moveId : undefined;
}

/** Who wants the customer's server. */
export type Caller =
  /** A connection that has proved this access id. A `command` says that it takes no seat. */
  | { readonly kind: 'client' | 'command'; readonly accessId: string }
  /** A connection with a personal key that the customer has issued. The key may have ended: the ledger decides. */
  | { readonly kind: 'person'; readonly publicKey: string }
  /** An HTTP request with an administrator's secret. */
  | { readonly kind: 'console' }
  /** A command of the vendor, or the process itself. */
  | { readonly kind: 'vendor' };

/** The two values of the process that a verdict depends on. */
export interface Present {
  readonly monotonicMs: number;
  /** The storage's `lossNoticedAtMs`. */
  readonly lossNoticedAtMs: number;
}

/** Why a customer's state does not let a caller be served. */
export type StateRefusal = Extract<Refusal, 'access' | 'office' | 'failed' | 'stopping'>;

/** `restart`: the server has started before a move began or ended, and must get no further caller. */
export type Verdict = 'serve' | 'wake' | 'restart' | StateRefusal;

/** Decides whether a caller is served. Nothing else admits a caller, or lets a server start. */
export function decideService({ sale, server, file }: CustomerState, caller: Caller, present: Present): Verdict {
  if (server.name === 'retired') return 'stopping';
  const isResting = server.name === 'failed' && present.monotonicMs < server.retryAtMs;
  if (sale.name === 'unknown') return isResting ? 'failed' : 'office';
  if (!admits(sale, caller)) return 'access';
  if (server.name === 'serving') return server.moveId === openMoveOf(sale) ? 'serve' : 'restart';
  if (isResting) return 'failed';
  // An answer from before a restore of the storage may lack a move.
  const isConfirmed = file.name === 'stored' && file.askedAfterLossMs === present.lossNoticedAtMs;
  return isConfirmed ? 'wake' : 'office';
}

function admits(sale: SaleState, caller: Caller): boolean {
  switch (caller.kind) {
    case 'client':
      return sale.name !== 'lapsed' && lists(sale, caller.accessId);
    case 'person':
      // Only a refusal makes a client ask the office, which explains a move and later has the new addresses.
      return sale.name === 'active';
    case 'command':
      return lists(sale, caller.accessId);
    case 'console':
      return sale.name === 'active' || sale.name === 'lapsed';
    case 'vendor':
      return sale.name !== 'movedOut' && sale.name !== 'ended';
  }
}

function lists(sale: SaleState, accessId: string): boolean {
  return 'accessIds' in sale && sale.accessIds.includes(accessId);
}
