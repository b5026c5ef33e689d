import { expect, test } from 'vitest';
import { LogicWorld } from '../../testing/logic-world.ts';

/** The message of a checkout whose dials fail with these codes, by rank. */
function messageAfter(...codes: readonly string[]): string | undefined {
  const world = new LogicWorld({ timing: { controlWaitMs: 500 } });
  const client = world.client();
  for (const [at, code] of codes.entries()) client.refuses.set(at + 1, code);
  const call = client.checkout();
  world.runUntil(() => client.outcomes.has(call));
  const failure = client.failure(call);
  return failure !== undefined && 'message' in failure ? failure.message : undefined;
}

test('advises to check the network if no server responds', () => {
  expect(messageAfter('DIAL_REFUSED', 'DIAL_REFUSED', 'DIAL_REFUSED')).toMatch(
    /^No license server could be reached[^:]*\. Check the addresses and the network, then try again\. Tried /,
  );
});

test('names a server that has responded first, and does not blame the network', () => {
  const message = messageAfter('DIAL_REFUSED', 'SERVER_NOT_TRUSTED', 'DIAL_REFUSED');
  expect(message).toMatch(/SERVER_NOT_TRUSTED No other license server could be reached.* Tried /);
  expect(message).not.toContain('network');
});
