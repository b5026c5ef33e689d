// What the writer of a sample's `shop/` and its tests have in common.

/** The roles of the sample's staff. The member with a role has the name `ROLE-clerk`. */
export const staffRoles = ['viewer', 'sales', 'admin'] as const;

/** An order as the shop has posted it. */
export interface PostedOrder {
  readonly type: string;
  readonly customer: string;
  readonly reference: string;
  /** The first and the last day of a subscription's period. */
  readonly from?: string;
  readonly until?: string;
}

/** The output of `lic office orders --json`. */
export interface WaitingList {
  readonly waiting: readonly {
    readonly order: PostedOrder;
    readonly reasons: readonly string[];
    readonly digest: string;
  }[];
  /** Absent if no request waits. */
  readonly serverRequests?: readonly {
    readonly customer: string;
    readonly reference: string;
    readonly servers: readonly { readonly address: string; readonly key: string }[];
    readonly reasons: readonly string[];
  }[];
}

/** What the release has told its staff, its shop and its customers: the `answers.json` beside the office. */
export interface ShopAnswers {
  /** When the sample was complete. */
  readonly atMs: number;
  /** The license keys, by customer. */
  readonly keys: Readonly<Record<'sub_desktops' | 'sub_seats' | 'sub_settled' | 'web', string>>;
  /** The token of the machine `desk` of `sub_desktops`. */
  readonly machineToken: string;
  readonly shopToken: string;
  /** The staff's tokens by role, and the token of a member who was removed. */
  readonly staffTokens: Readonly<Record<(typeof staffRoles)[number] | 'removed', string>>;
  /** The orders that the Stripe example has made from invoices, by their references. */
  readonly periods: Readonly<Record<string, PostedOrder>>;
  /** The output of `lic customers NAME --json`, by customer. */
  readonly customers: Readonly<Record<string, object>>;
  readonly orders: WaitingList;
  /** From 2.0.0 on: the key of the erased customer. */
  readonly erased?: { readonly key: string };
  /** From 2.0.0 on: the shop's first token. */
  readonly replacedShopToken?: string;
  /** From 2.0.0 on: two sessions of `admin-clerk` on the staff's page, one of which has signed out. */
  readonly cookies?: { readonly valid: string; readonly ended: string };
}

/** The sale to a customer who was then erased. */
export const erasedSale = {
  type: 'sale',
  customer: 'gone',
  reference: 'gone-1',
  products: { studio: 1 },
  for: '2098-12-31',
  machines: 1,
} as const;

/** Orders of a shop without subscriptions, in the sequence of their arrival. The last three wait. */
export const plainOrders = {
  sale: { type: 'sale', customer: 'web', reference: 'web-1', products: { studio: 1 }, for: '2098-12-31', machines: 3 },
  refund: { type: 'refund', customer: 'web', reference: 'web-1-refund', of: 'web-1' },
  fewerMachines: { type: 'renewal', customer: 'web', reference: 'web-2', until: '2099-12-31', machines: 2 },
  beforeItsSale: { type: 'renewal', customer: 'early', reference: 'early-2', until: '2099-12-31' },
} as const;

/** The form with which `admin-clerk` has replaced a key, from 2.0.0 on. */
export const keyForm = { customer: 'rekeyed', formId: 'form-1', confirmed: 'yes' } as const;

/** Posts a form of the staff's page as a browser does. It must succeed. Resolves to the headers of the answer. */
export async function postForm(url: string, fields: Readonly<Record<string, string>>, cookie = ''): Promise<Headers> {
  const headers = { 'sec-fetch-site': 'same-origin', cookie };
  const answer = await fetch(url, { method: 'POST', headers, body: new URLSearchParams(fields), redirect: 'manual' });
  if (answer.status !== 303) throw new Error(`${url}: ${await answer.text()}`);
  return answer.headers;
}
