import type { WireDenial } from '@lic/protocol';
import { plural } from '@lic/runtime/internal/text';
import { denialRuleLine } from './denial-rule.ts';
import { plain } from './print.ts';
import { spanText } from './readable.ts';
import { countsUnits, splitQueueAdvice } from './stored-wording.ts';

type DenialFacts = Pick<WireDenial, 'rule' | 'holders' | 'earliestMs' | 'queued'> & {
  readonly code?: string;
  readonly feature?: string;
  readonly message?: string;
};

/** The facts of a denial without its message: the deciding rule, the seats, and their holders. One line each. */
export function denialLines(denial: DenialFacts, nowMs: number): readonly string[] {
  const { code, rule, feature, message = '', holders = [], earliestMs, queued } = denial;
  const isMetered = code === 'USED_UP' || code === 'TOO_MANY_CONSUMPTIONS' || countsUnits(message);
  const noun = isMetered ? 'unit' : 'seat';
  const ruleLine = rule && denialRuleLine(rule, { feature, noun });
  return [
    ...(ruleLine === undefined ? [] : [plain(ruleLine)]),
    // Masked holders are omitted, since they don't show whom to ask.
    ...holders
      .filter(({ user }) => user !== '***')
      .map(({ user, host, count, sinceMs }) => {
        // A named user's seat is valid on any host, so the host is empty.
        const who = host === '' ? plain(user) : `${plain(user)}@${plain(host)}`;
        return `${who} has held ${plural(count, 'seat')} for ${spanText(nowMs - sinceMs)}`;
      }),
    ...(queued === undefined || queued === 0 ? [] : [`Queued: ${plural(queued, 'checkout')}`]),
    ...(earliestMs === undefined ? [] : [`More ${noun}s are available at ${new Date(earliestMs).toISOString()}`]),
  ];
}

/** Splits off the advice to wait in the queue, as a hint for a command that has `--wait`. */
export function withWaitHint(message: string): { readonly message: string; readonly hint?: string } {
  const split = splitQueueAdvice(message);
  if (split === undefined) return { message };
  return { message: split.facts, hint: `Hint: wait in the queue with --wait SECONDS, ${split.alternative}` };
}
