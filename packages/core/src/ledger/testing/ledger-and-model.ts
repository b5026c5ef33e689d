import { allSteps } from '../../steps/all-steps.ts';
import { encodeCommand } from '../commands/command-codec.ts';
import type { LedgerCommand } from '../commands/commands.ts';
import type { LedgerReply, LedgerResult } from '../contract/replies.ts';
import { createLedger } from '../create-ledger.ts';
import { initializeCommand, startMs, testSettings } from './ledger-fixture.ts';
import { LedgerKeys } from './ledger-keys.ts';
import { features } from './model/model-licenses.ts';
import type { ModelReply } from './model/model-replies.ts';
import { ReferenceModel } from './model/reference-model.ts';

/** The outcome of a command in the ledger and in the model. */
export interface Outcomes {
  readonly result: LedgerResult;
  readonly modelReply: ModelReply;
  /** The command as it is in the log. */
  readonly bytes: Uint8Array;
  /** The reply that the ledger predicted, if the command was to have no effect. */
  readonly predicted: LedgerReply | undefined;
}

/** Just before midnight, so that most runs cross the end of a day and of a month. */
const beginningMs = startMs - 30_000;

/** A ledger and the reference model, which get the same commands. */
export class LedgerAndModel {
  readonly #open = initializeCommand(features, {
    at: beginningMs,
    settings: { ...testSettings, borrowMarginMs: 10_000 },
  });
  readonly model = new ReferenceModel(this.#open);
  readonly ledger = createLedger({ verifyLicense: () => undefined, runInSlices: (work) => void allSteps(work) });
  readonly opening = encodeCommand(this.#open);
  readonly keys = new LedgerKeys();
  atMs = beginningMs;
  index = 0;

  constructor() {
    this.ledger.apply(++this.index, this.opening);
  }

  /** Applies a command that names grants and queue entries by key. */
  apply(command: LedgerCommand): Outcomes {
    const withIds = this.keys.withIds(command);
    const predicted = this.ledger.replyWithoutEffect(withIds);
    const bytes = encodeCommand(withIds);
    // A policy's tallies are counted in `prepare` if that is called, and otherwise in `apply`.
    if (command.kind === 'policy' && this.index % 2 === 0) void this.ledger.prepare(bytes);
    const result = this.ledger.apply(++this.index, bytes);
    this.keys.learn(withIds, result, this.ledger);
    return { result, bytes, predicted, modelReply: this.model.apply(command) };
  }
}
