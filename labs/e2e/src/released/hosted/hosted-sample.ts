// What the writer of a sample's `hosted/` and its tests have in common.
import { join } from 'node:path';
import type { StatusReport } from '@lic/protocol';
import { nameOf, type Release } from '../releases.ts';
import { sampleOf } from '../sample.ts';
import type { StoreKind } from '../stores.ts';

/** The directory with the office and the hosted seats in one kind of store, their keys and their `answers.json`. */
export const hostedSampleOf = (release: Release, kind: StoreKind): string =>
  join(sampleOf(nameOf(release)), 'hosted', kind);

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
}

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
