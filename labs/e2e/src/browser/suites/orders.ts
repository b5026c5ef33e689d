import type { CloseReason, RemoteEnd } from '@lic/interfaces';
import type { TransportLimits } from '@lic/testkit';

/** A page can't listen, so it sends these orders to the test process. The page chooses the listeners' numbers. */
export type Order =
  | {
      readonly order: 'listen';
      readonly listener: number;
      readonly address: string;
      readonly limits: Partial<TransportLimits>;
      readonly connectionsMax?: number;
    }
  | { readonly order: 'stop'; readonly listener: number }
  /** The frame follows as the next message. */
  | { readonly order: 'send'; readonly connection: number }
  | { readonly order: 'read' | 'close' | 'abort'; readonly connection: number };

/** The results of orders. */
export type News =
  | { readonly news: 'listening'; readonly listener: number; readonly address: string }
  | { readonly news: 'refused'; readonly listener: number; readonly code: string; readonly message: string }
  | { readonly news: 'stopped'; readonly listener: number }
  | { readonly news: 'connection'; readonly listener: number; readonly connection: number; readonly remote: RemoteEnd }
  /** The frame follows as the next message. */
  | { readonly news: 'frame'; readonly connection: number }
  | { readonly news: 'end'; readonly connection: number; readonly reason: CloseReason };
