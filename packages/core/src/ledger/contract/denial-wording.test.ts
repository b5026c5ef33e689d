import { expect, it } from 'vitest';
import { releasedCases, runCase, version15Cases } from '../testing/denial-cases.ts';
import { wordedDenial } from './denial-wording.ts';
import type { LedgerReply } from './replies.ts';
import { wordedText } from './shown-phrases.ts';

function shownText(reply: LedgerReply): string {
  if (reply.kind === 'denied') return wordedDenial(reply.denial).message;
  return reply.kind === 'refused' ? wordedText(reply.message) : reply.kind;
}

it('shows each stored denial and refusal in plain words', async () => {
  const cases = Object.entries({ ...releasedCases, ...version15Cases });
  const lines = cases.map(([name, run]) => `${name}: ${shownText(runCase(run, 15).reply)}\n`);
  await expect(lines.join('')).toMatchFileSnapshot('../testing/shown-denials.txt');
});
