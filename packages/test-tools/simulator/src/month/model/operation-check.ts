import type { Grant } from '@lic/client';
import type { Findings } from './findings.ts';

/** Follows the grant of an operation that blocks its thread, and checks guarantee L4 Lost. */
export class OperationCheck {
  readonly #owner: string;
  readonly #findings: Findings;
  #starts = 0;
  #hasOutlastedLease = false;
  #hasGotLost = false;

  constructor(owner: string, findings: Findings) {
    this.#owner = owner;
    this.#findings = findings;
  }

  /** Runs the operation. `block` must block the thread for `blockMs`. */
  run(grant: Grant, blockMs: number, block: () => void): void {
    this.#findings.count('blocking operations');
    this.#starts += 1;
    if (this.#starts > 1) this.#report('runs twice');
    if (!grant.holds) this.#report('starts without a seat');
    grant.on('lost', () => {
      this.#hasGotLost = true;
    });
    block();
    if (grant.holds) return;
    this.#findings.count('operations that outlasted their lease');
    this.#hasOutlastedLease = true;
    if (blockMs < grant.leaseMs / 2) this.#report('is lost within half of its lease');
  }

  /** Must be called when `withLicense` has ended. */
  end(): void {
    if (this.#hasOutlastedLease && !this.#hasGotLost) this.#report('has outlasted its lease without the event `lost`');
  }

  #report(fault: string): void {
    this.#findings.report('lostOnlyInOutage', `an operation of ${this.#owner} ${fault}`);
  }
}
