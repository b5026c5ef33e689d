/** A durable map of texts. Both calls are synchronous, so of two events that belong together, one sees the other. */
export interface Links {
  get(id: string): string | undefined;
  set(id: string, target: string): unknown;
}

/** What is noted under each kind of name. Times are Stripe's, in seconds. */
interface Kinds {
  /** Of an invoice: its total, and the end of its period. */
  readonly terms: { readonly total: number; readonly end: number };
  /** Of an invoice: that the office was told why it is unusable. */
  readonly reported: true;
  /** Of an invoice: the total of each credit note. */
  readonly credits: Readonly<Record<string, number>>;
  /** Of a subscription: when each of its invoices was last refunded in part. */
  readonly refunds: Readonly<Record<string, number>>;
  /** Of a subscription: the start of the earliest renewal that this webhook has seen. */
  readonly renewed: number;
  /** Of a subscription: when it has ended. */
  readonly ended: number;
  /** Of a dispute: the outcomes that it has had. */
  readonly outcomes: readonly string[];
}

/** Reads what an earlier event has said about an object. */
export function noted<Kind extends keyof Kinds>(links: Links, kind: Kind, id: string): Kinds[Kind] | undefined {
  const text = links.get(`${id}.${kind}`);
  return text === undefined ? undefined : (JSON.parse(text) as Kinds[Kind]);
}

/** Keeps a fact for later events. */
export function note<Kind extends keyof Kinds>(links: Links, kind: Kind, id: string, value: Kinds[Kind]): void {
  links.set(`${id}.${kind}`, JSON.stringify(value));
}
