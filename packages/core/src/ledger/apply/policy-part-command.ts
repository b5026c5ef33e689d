import { isPolicyDocument } from '../../policy/check-document.ts';
import { policyLimits } from '../../policy/document.ts';
import { allSteps } from '../../steps/all-steps.ts';
import type { PolicyPartCommand } from '../commands/commands.ts';
import { text as textCheck } from '../commands/field-checks.ts';
import { policyVersionProblem } from '../commands/version-gates.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import type { IndexedPolicy } from '../state/indexed-policy.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { partsAfter } from '../state/policy-parts.ts';
import { activatePolicy, indexAndCount } from './policy-command.ts';

const isPolicyText = textCheck(policyLimits.charsMax);

const notNext = rejected('BAD_COMMAND', 'A part of the policy is missing from the log. Apply the policy again.');
const malformed = rejected('BAD_COMMAND', 'The parts in the log are not a policy.');

/** Like `preparePolicy`, for a last part. Undefined for any other part, and if the parts are not a policy. */
export function* prepareLastPart(
  state: LedgerState,
  command: PolicyPartCommand,
): Generator<void, IndexedPolicy | undefined> {
  const { textChars } = command;
  if (textChars === undefined) return undefined;
  const whole = partsAfter(state.policyParts, command)?.pieces.join('') ?? '';
  const text = whole.slice(0, textChars);
  const json = whole.slice(textChars);
  if (!isPolicyText(text)) return undefined;
  yield;
  const document = parsed(json);
  yield;
  if (!isPolicyDocument(document) || policyVersionProblem(document, state.version) !== undefined) return undefined;
  yield;
  return yield* indexAndCount(state, text, json);
}

/** Stores a part of a policy. The last part replaces the active policy. */
export function applyPolicyPart(state: LedgerState, command: PolicyPartCommand): LedgerReply {
  const parts = partsAfter(state.policyParts, command);
  if (parts === undefined) return notNext;
  if (command.textChars === undefined) {
    state.policyParts = parts;
    return ok;
  }
  const policy = state.nextPolicy ?? allSteps(prepareLastPart(state, command));
  return policy === undefined ? malformed : activatePolicy(state, policy);
}

function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}
