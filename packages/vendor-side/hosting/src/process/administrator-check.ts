import type { Runtime } from '@lic/interfaces';
import { type HostingPullAnswer, type HostingSecret, hostedIdentityOf } from '@lic/vendor/internal/hosting';
import { hasStoredKey } from '../customer/administrator-keys.ts';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { recordName } from './customer-pulls.ts';
import { type CustomerRecord, decodeRecord, isOutdated } from './customer-record.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { OfficeLink } from './office-link.ts';
import { seatsClosedError } from './seats-closed.ts';

interface AdministratorCheckParts {
  readonly runtime: Runtime;
  readonly storage: HostingStorage;
  readonly secret: HostingSecret;
  readonly office: OfficeLink;
}

/**
 * Tells a customer's administrators from strangers. It writes nothing and wakes no server, and its questions to the
 * office don't delay the customer's own pulls.
 */
export class AdministratorCheck {
  readonly #label: string;
  readonly #parts: AdministratorCheckParts;
  #asked: { readonly atMs: number; readonly answer: Promise<HostingPullAnswer | undefined> } | undefined;
  #checksInFlight = 0;

  constructor(label: string, parts: AdministratorCheckParts) {
    this.#label = label;
    this.#parts = parts;
  }

  /** Whether forgetting this object would lift no limit, and cut no check short. */
  get isAtRest(): boolean {
    return this.#checksInFlight === 0 && this.#mayAsk;
  }

  /**
   * Who knows this key as an administrator's. Undefined for a stranger's.
   *
   * @throws The errors of the storage, or `UNAUTHORIZED` if only the office knows the key, and its ended sale has no log.
   */
  async sourceOf(publicKey: string): Promise<'storage' | 'office' | undefined> {
    this.#checksInFlight++;
    try {
      if (await this.isStored(publicKey)) return 'storage';
      // One answer serves all callers until the next question is allowed.
      if (this.#mayAsk) this.#asked = { atMs: this.#parts.runtime.monotonic(), answer: this.#askOffice() };
      const answer = await this.#asked?.answer;
      if (answer?.adminKey !== publicKey) return undefined;
      // A pull would store an erased customer's license again, and fails for a sale that was never used.
      if (answer.hasEnded && !(await this.#parts.storage.customer(this.#label).hasLog()))
        throw seatsClosedError('ended', answer.renewUrl);
      return 'office';
    } finally {
      this.#checksInFlight--;
    }
  }

  /**
   * Whether the storage knows the key. The office's key counts even if the customer has removed that administrator,
   * because the next start adds it again if the log was lost.
   */
  async isStored(publicKey: string): Promise<boolean> {
    const { storage, runtime } = this.#parts;
    const officeKey = (await this.#record()).sale?.adminKey;
    if (publicKey === officeKey) return true;
    return hasStoredKey(storage.customer(this.#label), publicKey, { officeKey, nowMs: runtime.now() });
  }

  get #mayAsk(): boolean {
    return this.#asked === undefined || this.#parts.runtime.monotonic() >= this.#asked.atMs + hostingLimits.pullGapMs;
  }

  async #askOffice(): Promise<HostingPullAnswer | undefined> {
    const { office, secret } = this.#parts;
    const label = this.#label;
    const record = await this.#record();
    const { publicKey: identity } = await hostedIdentityOf(secret, label);
    const kind = record.sale === undefined ? 'unknownLabel' : 'access';
    const answer = await office.tryPull(kind, { label, identity, isSecretCheck: true });
    return answer === undefined || isOutdated(answer, record) ? undefined : answer;
  }

  async #record(): Promise<CustomerRecord> {
    const bytes = await this.#parts.storage.customer(this.#label).read(recordName);
    return (bytes && decodeRecord(bytes)) ?? {};
  }
}
