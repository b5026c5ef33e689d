import type { Cause } from '../causes/cause.ts';
import type { Order } from '../input/order.ts';
import type { CustomerState } from '../office/order-change.ts';
import type { WaitingOrder } from './shop-files.ts';

/** All that decides about a customer's orders from the shop. It is read once, under the customer's lock. */
export interface ShopCustomer extends CustomerState {
  readonly waiting: readonly WaitingOrder[];
  /** Whether the vendor has let the shop's token reduce. */
  readonly mayReduce: boolean;
}

/** What a shop's order asks of the office, before that is planned. */
export type Proposal =
  /** The order was dismissed or taken back, or later ones have overtaken it. */
  | { readonly kind: 'ignore' }
  /** The journal has all of the order. `hasKey` says that it has made the sale, so that its answer has the key. */
  | { readonly kind: 'repeat'; readonly hasKey: boolean }
  /** No clerk can accept the order as things are. */
  | { readonly kind: 'block'; readonly cause: Cause }
  | {
      readonly kind: 'order';
      readonly order: Order;
      /** The same order with today's editions, which is preferred unless it has a warning. */
      readonly updating?: Order | undefined;
      /** What a clerk must accept first, apart from the warnings of the order's plan. */
      readonly causes: readonly Cause[];
      readonly hasKey: boolean;
    };
