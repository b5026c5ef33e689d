// The office's orders that the webhook posts. docs/reference/office-service.md describes their fields.

/** An item of a subscription. */
export interface Item {
  readonly id: string | undefined;
  readonly product: string;
}

interface Names {
  /** The subscription's id. */
  readonly customer: string;
  readonly reference: string;
}

/** Says that a period is paid for. */
export interface SubscriptionOrder extends Names {
  readonly type: 'subscription';
  readonly products: Readonly<Record<string, number>>;
  readonly machines: number | undefined;
  /** Present if you host the floating seats. */
  readonly hosted?: true;
  readonly from: string;
  readonly until: string;
  readonly at: string;
  readonly items: readonly (Item & { readonly quantity: number })[];
  readonly licensee: string | null;
  readonly email: string | undefined;
  /** Stripe's customer, by whom the office recognizes a subscriber who comes back. */
  readonly buyer: string | undefined;
}

/** Says that Stripe bills a subscription no more. */
interface Deletion extends Names {
  readonly type: 'deletion';
  readonly buyer: string;
  readonly at: string;
}

/** Cuts what was billed before `at`, or only these items, after the day `until`. */
export interface EndOrder extends Names {
  readonly type: 'end';
  readonly at: string;
  readonly until: string;
  readonly items?: readonly Item[];
}

/** Takes back another order. */
interface RefundOrder extends Names {
  readonly type: 'refund';
  readonly of: string;
}

/** The URL of `lic office serve`, and the token of `lic office shop-token`. */
export interface OfficeAccess {
  readonly url: string;
  readonly token: string;
}

/** What the administrator of hosted seats gets besides the key. The buyer's users must not get the secret. */
export interface AdminAccess {
  readonly adminSecret?: string;
  readonly consoleUrl?: string;
}

interface Answer extends AdminAccess {
  readonly state: 'recorded' | 'waiting' | 'ignored';
  readonly key?: string;
  /** The earlier customer whom the subscription continues. */
  readonly continues?: string;
  readonly problem?: 'itemsDiffer';
}

/** One of Stripe's times as an instant in UTC. */
export function instantOf(seconds: number): string {
  return new Date(seconds * 1000).toISOString();
}

/** The `at` of an end that happens at this time. It also cuts what was billed in the same second. */
export function justAfter(seconds: number): string {
  return instantOf(seconds + 1);
}

/** The day in UTC of one of Stripe's times. */
export function dateOf(seconds: number): string {
  return instantOf(seconds).slice(0, 10);
}

/** Posts an order. Throws unless the office has taken it. */
export function post(
  order: SubscriptionOrder | EndOrder | RefundOrder | Deletion,
  office: OfficeAccess,
): Promise<Answer> {
  return callOffice('/v1/orders', order, office);
}

/** Makes a call with the shop's token. Throws if the office refuses it. */
export async function callOffice(path: string, body: object, office: OfficeAccess): Promise<Answer> {
  const response = await fetch(`${office.url}${path}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${office.token}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(15_000),
  });
  // A refusal is repeated too: it may succeed once the token or the catalog is corrected.
  if (!response.ok) throw new Error(`The office answers ${response.status}: ${messageIn(await response.text())}`);
  return (await response.json()) as Answer;
}

/** The message of a refusal, which a clerk may read. A proxy answers in a format of its own. */
function messageIn(body: string): string {
  try {
    const { error } = JSON.parse(body) as { error: { code: string; message: string } };
    return `${error.message} (${error.code})`;
  } catch {
    return body;
  }
}
