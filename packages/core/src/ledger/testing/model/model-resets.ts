import type { ResetPlan } from '../../terms/reset-plan.ts';
import { ModelAdministrators } from './model-administrators.ts';
import { ModelMoves } from './model-moves.ts';
import type { Borrowed } from './model-records.ts';

/** What a reset of license time does to the model. */
export class ModelResets extends ModelMoves {
  readonly administrators = new ModelAdministrators();

  /** Corrects all dates, and counts the borrows again that have ended too early. */
  protected followReset(plan: ResetPlan): void {
    for (const one of this.held) one.sinceMs = plan.past(one.sinceMs);
    for (const one of this.lingering) one.sinceMs = plan.past(one.sinceMs);
    for (const one of [...this.lingering, ...this.entries(), ...this.past.values()])
      one.untilMs = plan.deadline(one.untilMs, one.serial);
    for (const [joint, serial] of new Map(this.entries().map((one) => [one.joint, one.serial])))
      if (joint !== undefined) joint.keepsFromMs = plan.deadline(joint.keepsFromMs, serial);
    for (const one of [...this.borrowed, ...this.lapsed]) this.#correctBorrow(one, plan);
    for (const name of this.names)
      if (plan.past(name.sinceMs) !== name.sinceMs)
        Object.assign(name, { sinceMs: plan.past(name.sinceMs), change: 0 });
    for (const one of [...this.issued, ...this.administrators.roles()]) {
      if (one.untilMs !== undefined) one.untilMs = plan.expiry(one.untilMs, one.sinceMs);
      one.sinceMs = plan.past(one.sinceMs);
    }
    this.formedAtMs = plan.past(this.formedAtMs);
    this.recoveredAtMs &&= plan.past(this.recoveredAtMs);
    this.reviveBorrows();
  }

  #correctBorrow(borrow: Borrowed, plan: ResetPlan): void {
    const pool = this.pool(borrow.pool);
    const longestMs = pool ? Math.max(this.lingerMs(pool), 1000 * (pool.parts[0]!.minimumSeconds ?? 0)) : 0;
    borrow.owed = { ...borrow.owed, untilMs: Math.min(borrow.owed.untilMs, plan.toMs + longestMs) };
    borrow.untilMs = plan.borrowExpiry(borrow);
    borrow.sinceMs = plan.past(borrow.sinceMs);
  }
}
