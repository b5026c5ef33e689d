import { commandBytesMax } from '@lic/interfaces';
import type { PolicyDocument } from '../../policy/document.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { PolicyCommand, PolicyPartCommand } from './commands.ts';

/** A command that applies a policy or a part of it, without its time. */
type UnstampedPolicyCommand = Omit<PolicyCommand, 'at'> | Omit<PolicyPartCommand, 'at'>;

/** The size of a policy and its parsed rules as one command. */
export function policyBytes(text: string, document: PolicyDocument): number {
  const anyTimeMs = 1e12;
  return new TextEncoder().encode(JSON.stringify({ kind: 'policy', at: anyTimeMs, text, document })).length;
}

/** Whether a policy fits into one command. A larger one needs `policyPartsVersion`. */
export function fitsOneCommand(text: string, document: PolicyDocument): boolean {
  return text.length <= ledgerLimits.smallPolicyCharsMax && policyBytes(text, document) <= commandBytesMax;
}

/**
 * The commands that apply a policy, in order. Only the last one changes the active policy.
 *
 * @param revision Identifies the text.
 */
export function policyCommands(
  text: string,
  document: PolicyDocument,
  revision: string,
): readonly UnstampedPolicyCommand[] {
  if (fitsOneCommand(text, document)) return [{ kind: 'policy', text, document }];
  const pieces = [...piecesOf(text), ...piecesOf(JSON.stringify(document))];
  return pieces.map((data, part) => ({
    kind: 'policyPart',
    revision,
    part,
    data,
    ...(part === pieces.length - 1 && { textChars: text.length }),
  }));
}

function* piecesOf(text: string): Generator<string> {
  for (let from = 0; from < text.length; ) {
    const limit = from + ledgerLimits.policyPartCharsMax;
    // The log does not take half of a surrogate pair.
    const splitsPair = (text.codePointAt(limit - 1) ?? 0) > 0xffff;
    const end = splitsPair ? limit - 1 : limit;
    yield text.slice(from, end);
    from = end;
  }
}
