import { isLicError, LicError } from '@lic/interfaces';
import { type Cause, causeOf } from '../causes/cause.ts';
import { checkOrder, type Order } from '../input/order.ts';
import { planIssue } from '../issuing/plan-issue.ts';
import { withEntries } from '../journal/with-entries.ts';
import type { PlannedOrder } from '../office/order-change.ts';
import { proposePlainOrder } from './plain-orders.ts';
import type { Proposal, ShopCustomer } from './proposal.ts';
import { proposeEnd, proposePeriodRefund } from './shop-ends.ts';
import { isListed, type WaitingOrder } from './shop-files.ts';
import type { ShopOrder } from './shop-order.ts';
import { proposePeriod, undecidedReductions } from './shop-periods.ts';

/** What clerks have said about an order, or have yet to say. */
export interface Verdicts {
  readonly isDismissed: boolean;
  /** The waiting order as a clerk accepts it. Only the reasons that it lists are accepted. */
  readonly accepted?: WaitingOrder | undefined;
  /** The customers whom the order's subscription may continue. With any, it can't make a new customer. */
  readonly candidates?: readonly { readonly customer: string }[];
}

/** The decision to store an order for a clerk. */
export interface Wait {
  readonly kind: 'wait';
  readonly causes: readonly Cause[];
  /** What accepting the order would record. Absent if no clerk can accept it as things are. */
  readonly ifAccepted?: PlannedOrder;
  /** A recorded period keeps its key while its reduction waits. */
  readonly hasKey: boolean;
}

/** The decision to record an order. */
export interface Recording {
  readonly kind: 'record';
  readonly planned: PlannedOrder;
  readonly hasKey: boolean;
  /** The references of the periods whose reductions are undecided afterwards. The order's own may be among them. */
  readonly reductions: readonly string[];
}

/** What becomes of a shop's order. */
export type Decision = Extract<Proposal, { kind: 'ignore' | 'repeat' }> | Wait | Recording;

/** The error codes after which an order waits, because it may succeed after another order or with a clerk's help. */
const obstacles = ['ORDER_INVALID', 'UNKNOWN_CUSTOMER', 'OFFICE_FORKED', 'NEEDS_CLERK', 'NO_COMMON_VENDOR_KEY'];

/**
 * Decides a shop's order in three stages: `propose` turns it into an order of the office, `planProposal` plans that,
 * and the causes of both must be accepted. Pure.
 *
 * @throws `REFERENCE_USED`, and as {@link waitAfter} does.
 */
export function decideOrder(order: ShopOrder, customer: ShopCustomer, verdicts: Verdicts): Decision {
  const proposal = propose(order, customer, verdicts.isDismissed);
  if (proposal.kind === 'ignore' || proposal.kind === 'repeat') return proposal;
  if (proposal.kind === 'block') return { kind: 'wait', causes: [proposal.cause], hasKey: false };
  const names = (verdicts.candidates ?? []).map((one) => one.customer);
  if (names.length > 0) return { kind: 'wait', causes: [{ code: 'mayBeReturn', names }], hasKey: false };

  // The order that makes a sale has no key until it is recorded.
  const keepsKey = proposal.hasKey && proposal.order.sale !== true;
  let planned: PlannedOrder;
  try {
    planned = planProposal(proposal, customer);
  } catch (error) {
    const { causes } = waitAfter(error, customer, verdicts);
    return { kind: 'wait', causes: [...proposal.causes, ...causes], hasKey: keepsKey };
  }

  const warnings = (planned.plan.concerns ?? []).flatMap(({ cause }) => cause ?? []);
  const causes = [...proposal.causes, ...warnings];
  const { accepted } = verdicts;
  const mayRecord = causes.every((cause) => accepted !== undefined && isListed(cause, accepted));
  if (!mayRecord) return { kind: 'wait', causes, ifAccepted: planned, hasKey: keepsKey };
  return { kind: 'record', planned, hasKey: proposal.hasKey, reductions: reductionsAfter(planned, customer) };
}

function propose(order: ShopOrder, customer: ShopCustomer, isDismissed: boolean): Proposal {
  // Dismissing a period's reduction leaves the period recorded.
  if (order.type === 'subscription') return proposePeriod(order, customer, isDismissed);
  if (isDismissed) return { kind: 'ignore' };
  if (order.type === 'end') return proposeEnd(order, customer);
  if (order.type === 'refund') return proposePeriodRefund(order, customer) ?? proposePlainOrder(order, customer);
  return proposePlainOrder(order, customer);
}

/** Plans a period with today's editions, unless those have a warning or are refused. */
function planProposal({ order, updating }: Extract<Proposal, { kind: 'order' }>, customer: ShopCustomer): PlannedOrder {
  if (updating === undefined) return plan(order, customer);
  try {
    const updated = plan(updating, customer);
    if (updated.plan.warnings.length === 0) return updated;
  } catch (error) {
    if (!isLicError(error, 'ORDER_INVALID')) throw error;
  }
  return plan(order, customer);
}

function plan(order: Order, customer: ShopCustomer): PlannedOrder {
  const checked = checkOrder(order);
  return { ...planIssue(checked, customer), order: checked };
}

function reductionsAfter({ entry, otherEntries }: PlannedOrder, customer: ShopCustomer): string[] {
  if (entry.subscribed === undefined) return [];
  const journal = withEntries(customer.journal, [...otherEntries, { ...entry, keyId: '' }]);
  const files = journal.customers.get(entry.customer)?.licenses ?? [];
  return undecidedReductions({ ...customer, journal, files }).map(({ reference }) => reference);
}

/**
 * The decision for an order that the office has refused to plan or to sign.
 *
 * @throws The error itself if waiting can't help, or `REQUEST_INVALID` for a new customer's impossible sale.
 */
export function waitAfter(error: unknown, { files }: ShopCustomer, { accepted }: Verdicts): Wait {
  // A clerk's mistake, such as a missing key, must not replace the order's reasons.
  if (accepted !== undefined || !isLicError(error) || !obstacles.includes(error.code)) throw error;
  if (files.length === 0) throw new LicError('REQUEST_INVALID', error.message);
  return { kind: 'wait', causes: [causeOf(error) ?? { code: 'orderRefused', message: error.message }], hasKey: false };
}
