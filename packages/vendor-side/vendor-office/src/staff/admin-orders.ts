import type { Restricted } from '../causes/office-refusals.ts';
import type { Catalog } from '../input/catalog.ts';
import type { Order } from '../input/order.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { headsOf, keyOf } from '../journal/forks.ts';
import type { CustomerHistory } from '../journal/journal.ts';

/** The fields of an order that the role `sales` may set. Any other needs an admin, also one that is added later. */
const salesFields: ReadonlySet<string> = new Set<keyof Order>([
  ...(['customer', 'licensee', 'reference', 'note', 'requests', 'hostId', 'sale', 'machines', 'trial'] as const),
  ...(['products', 'for', 'start', 'renew', 'add', 'maintenance', 'reduce', 'seats', 'edition', 'termsOf'] as const),
  ...(['update', 'only', 'cancel', 'undo', 'bindHosts', 'period', 'addMachines', 'reduceMachines'] as const),
  'hosted',
]);

/** The journal's reasons for the orders that the role `sales` may undo. */
const undoable = [
  'first',
  'sale',
  'trial',
  'renew',
  'add',
  'reduce',
  'maintenance',
  'machines',
  'update',
  'cancel',
  'period',
];

/** Whether the role `sales` may undo an order that the journal has with this reason. */
export function isUndoableBySales(reason: string): boolean {
  return undoable.includes(reason);
}

/** A longer trial without a host id would be a license that is bound to nothing. */
const unboundTrialDaysMax = 90;

/** An order with its outcome. */
export interface PlannedOrder {
  readonly order: Order;
  /** What the journal would record. */
  readonly entry: Omit<LicenseEntry, 'keyId'>;
  readonly history: CustomerHistory | undefined;
  readonly catalog: Pick<Catalog, 'products'>;
}

/** Names the part of an order that only an admin may order. Undefined if the role `sales` suffices. Pure. */
export function adminPartOf(planned: PlannedOrder): Restricted | undefined {
  return field(planned) ?? product(planned) ?? machines(planned) ?? correction(planned);
}

function field({ order }: PlannedOrder): Restricted | undefined {
  if (order.bindHosts === false) return { kind: 'unbinding' };
  const isSet = (value: unknown): boolean => value !== undefined && value !== false;
  const [name] = Object.entries(order).find(([one, value]) => isSet(value) && !salesFields.has(one)) ?? [];
  return name === undefined ? undefined : { kind: 'field', name };
}

/** The office itself still sells a discontinued product to a customer who has it. */
function product({ order, catalog }: PlannedOrder): Restricted | undefined {
  const ordered = [order.products, order.add, order.period?.type === 'paid' ? order.period.products : {}].flatMap(
    (quantities) => Object.entries(quantities ?? {}),
  );
  const [name] = ordered.find(([one, quantity]) => quantity > 0 && !Object.hasOwn(catalog.products, one)) ?? [];
  return name === undefined ? undefined : { kind: 'discontinuedProduct', name };
}

/** Compares the outcome, since many orders can move a license: an undo, or a new one after a cancellation. */
function machines({ order, entry, history }: PlannedOrder): Restricted | undefined {
  if (entry.hostId === undefined && (order.trial ?? 0) > unboundTrialDaysMax)
    return { kind: 'unboundTrial', daysMax: unboundTrialDaysMax };
  const bound = history?.licenses.findLast(
    ({ servers, hostId, trialDays }) => trialDays === undefined && (servers.length > 0 || hostId !== undefined),
  );
  // A single seat may get a key, and its machine then keeps a place.
  if (bound === undefined || (bound.servers.length === 0 && entry.sale?.machines !== undefined)) return undefined;
  const textOf = ({ servers, hostId }: PlannedOrder['entry']): string =>
    JSON.stringify([hostId, servers.map((one) => [one.key, one.address, one.hostId])]);
  return textOf(bound) === textOf(entry) ? undefined : { kind: 'move' };
}

function correction({ entry, history }: PlannedOrder): Restricted | undefined {
  const { licenses = [], revocations = [] } = history ?? {};
  const undone = licenses.filter((one) => entry.takesBack?.includes(keyOf(one))).flatMap(({ reasons }) => reasons);
  const reason = undone.find((one) => !isUndoableBySales(one));
  if (reason !== undefined) return { kind: 'undo', reason };
  const { ids = [], holdings = [] } = headsOf(licenses).at(-1) ?? {};
  const isRevoked = holdings.length > 0 && revocations.some((one) => one.licenses.some((id) => ids.includes(id)));
  // A cancellation too, since the next order would not meet the revocation.
  return isRevoked ? { kind: 'revokedLicense' } : undefined;
}
