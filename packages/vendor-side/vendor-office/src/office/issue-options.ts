import type { LicenseSigner } from '@lic/core';
import type { Order } from '../input/order.ts';
import type { IssuePlan } from '../issuing/plan-issue.ts';
import type { Author, LicenseEntry } from '../journal/entries.ts';
import type { Journal } from '../journal/journal.ts';

/** Options of `Office.issue`. */
export interface IssueOptions extends Author {
  /**
   * The vendor's private key as unencrypted PKCS#8 PEM, or `{ publicKey, sign }` for a key that is kept elsewhere, such
   * as in an HSM. The office never stores it.
   */
  readonly signer: string | LicenseSigner;
  /**
   * The confirmation of the order's warnings. Show the result of `Office.plan` to a person, and pass it here: the
   * order is then issued only if its plan is still the same. `true` accepts any warnings. Default: false.
   */
  readonly confirmed?: boolean | IssuePlan | undefined;
  /**
   * Further orders of the same customer, without references. Each gets its own file, and the result is the last one.
   * Either all files are recorded, or none. `confirmed` must be `true` if one of these orders has warnings.
   */
  readonly followedBy?: readonly Order[] | undefined;
  /** A callback that gets the customer's journal under the office's lock, and may throw to refuse the order. */
  readonly check?: (journal: Journal) => void;
  /** Like `check`, but it runs once the order is planned, and also gets the plan and the entry to be recorded. */
  readonly review?: (draft: {
    /** The validated order. */
    readonly order: Order;
    /** What the order would do. */
    readonly plan: IssuePlan;
    /** What the journal would record. */
    readonly entry: Omit<LicenseEntry, 'keyId'>;
    /** The customer's journal before the order. */
    readonly journal: Journal;
  }) => void | Promise<void>;
}

/** A license file that the journal records. */
export interface IssuedFile {
  /** The text of the license file to send to the customer. Empty if the entry has `sale`. */
  readonly text: string;
  /** The path of the office's copy of the file. Empty if the entry has `sale`. */
  readonly path: string;
  /** The journal's record of the order. */
  readonly entry: LicenseEntry;
  /** The plan that was carried out. Absent if the file was issued earlier, as for a repeated `reference`. */
  readonly plan?: IssuePlan;
}
