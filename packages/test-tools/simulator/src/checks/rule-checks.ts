import { isDeepStrictEqual } from 'node:util';
import type { LedgerCommand, LedgerReply } from '@lic/core';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { LedgerKeys, ReferenceModel, viewsOfLedger, viewsOfModel, withoutIds } from '@lic/core/internal/testing';
import type { FirstApplied } from './log-checks.ts';
import type { Fail } from './violation.ts';

/**
 * Commands that servers may reject for reasons outside the licensing rules, such as the servers that a license names.
 */
const administrative: ReadonlySet<LedgerCommand['kind']> = new Set(['install', 'policy', 'raiseVersion', 'sign']);

/**
 * Compares the ledger with the reference model of its rules: both apply the same log, and must give the same replies
 * and the same state.
 */
export class RuleChecks {
  readonly #fail: Fail;
  readonly #keys = new LedgerKeys();
  #model: ReferenceModel | undefined;

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  /**
   * Undefined before the first entry, and if the ledger began with the rules of an older version, which the model does
   * not have.
   */
  get model(): ReferenceModel | undefined {
    return this.#model;
  }

  /** Called once for each entry of the log, in order. */
  applied({ index, command, result, ledger }: FirstApplied): void {
    const { reply } = result;
    this.#keys.learn(command, result, ledger);
    if (this.#model === undefined) {
      const isKnown =
        command.kind === 'open' && reply.kind === 'ok' && command.ledgerVersion === ledgerVersions.current;
      if (isKnown) this.#model = new ReferenceModel(command);
      return;
    }
    const isJudged = !administrative.has(command.kind) && !isOfUnknownPool(command, reply);
    const isApplied = isJudged || reply.kind !== 'rejected';
    const expected = this.#model.apply(
      isApplied ? this.#keys.withKeys(command, result) : { kind: 'tick', at: command.at },
    );
    if (isJudged) this.#compare(`the reply to ${command.kind}`, index, withoutIds(reply, this.#keys.keyOf), expected);
    const views = viewsOfLedger(ledger, this.#model, this.#keys);
    for (const [what, expectedView] of Object.entries(viewsOfModel(this.#model)))
      this.#compare(what, index, views[what as keyof typeof views], expectedView);
  }

  #compare(what: string, index: number, actual: unknown, expected: unknown): void {
    // JSON leaves out undefined fields, which count as missing.
    const [is, shouldBe] = [actual, expected].map((value) => JSON.stringify(value));
    if (is === shouldBe || isDeepStrictEqual(JSON.parse(is ?? 'null'), JSON.parse(shouldBe ?? 'null'))) return;
    this.#fail('rules', `entry ${index}: ${what} is ${is}, and by the reference model ${shouldBe}`);
  }
}

/** An `assign` names its pool by the ledger's serial, so the pool is inferred from the granted seats. */
function isOfUnknownPool(command: LedgerCommand, reply: LedgerReply): boolean {
  return command.kind === 'assign' && command.pool !== undefined && reply.kind === 'rejected';
}
