// What the writer of a sample's `hosted/` and its tests have in common.
import type { StatusReport } from '@lic/protocol';

/** What a customer has got with its sale. */
export interface HostedSale {
  readonly key: string;
  /** The secret of the administrator `admin`. */
  readonly adminSecret: string;
  readonly label: string;
  /** What the key was exchanged for before any move. */
  readonly access: { readonly id: string; readonly secret: string };
}

/** What the release has told its clerk and its customers: the `answers.json` beside the office. */
export interface HostedAnswers {
  /** When the processes were killed. */
  readonly atMs: number;
  readonly sales: Readonly<Record<'team' | 'moved' | 'unused', HostedSale>>;
  /** The output of `lic customers NAME --json`, by customer. */
  readonly customers: Readonly<Record<string, object>>;
  /** The address of the server that `moved` has moved to. */
  readonly ownAddress: string;
  /** The key of `team` that the vendor has replaced, and the secret of `admin` likewise. */
  readonly replaced: Pick<HostedSale, 'key' | 'adminSecret'>;
  /** The last status of `team`. */
  readonly status: StatusReport;
  /** The output of `lic report export` for `team`, line by line. */
  readonly usage: readonly string[];
  /** From 0.8.0 on. */
  readonly imported?: ImportedAnswers;
  /** From 2.0.0 on. */
  readonly movedKeys?: MovedKeys;
}

/** The personal keys of `moved`, one of which was removed before the move. */
export type MovedKeys = Readonly<Record<'valid' | 'removed', string>>;

/** The keys that the imported customers had in another system, by their names in the office. */
export const oldKeys = {
  firm: '9d2m-41ra-k7wc-xe5b',
  sub_old: '7f3k-99qx-m2lp-zt4a',
  plant: 'c8vn-30hy-q6ts-bj1d',
} as const;

/** What the release has answered about the imported customers. */
export interface ImportedAnswers {
  /** The output of `lic office export --with-keys`. */
  readonly exported: string;
  readonly shopToken: string;
  /** The output of `lic office orders --json`. */
  readonly orders: object;
  /** The hosted customer that requires personal keys. */
  readonly firm: Pick<HostedSale, 'adminSecret' | 'access'>;
  /** The personal keys of `firm`. `replaced` is ben's first key, and `removed` is cleo's. */
  readonly keys: Readonly<Record<'ann' | 'ben' | 'nightly' | 'replaced' | 'removed', string>>;
  /** From 2.0.0 on: the keys of two services. The snapshot has `portal`, and only the log has `render-farm`. */
  readonly serviceKeys?: readonly string[];
  /** The output of `lic user list --json`, `lic status --json` and `lic report export` for `firm`. */
  readonly users: { readonly users: readonly object[] };
  readonly status: StatusReport;
  readonly usage: readonly string[];
}

/** A period of a subscription of the imported subscriber. */
export const periodOf = (subscription: string, year: number): object => ({
  type: 'subscription',
  customer: subscription,
  reference: `in_${year}`,
  products: { studio: 1 },
  machines: 2,
  from: `${year}-01-01`,
  until: `${year}-12-31`,
  licensee: 'Müller AG',
  email: 'it@mueller.example',
  buyer: 'cus_1',
});

/** The policy of `team`. */
export const teamPolicy = `policy: 1
groups:
  design: [ann, ben]
features:
  compare:
    exclude:
      - { user: mallory }
    includeBorrow:
      - { group: design }
`;

/** From 2.0.0 on, no process has served the directory for this long before the first sale. */
export const downtimeMs = 1_800_000;
