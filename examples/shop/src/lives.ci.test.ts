// @module-tag long
import { expect, it } from 'vitest';
import { playLife } from './testing/life.ts';

it('subscribers have on each day what is paid for, however the events are shuffled and repeated', async () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 30; seed++) for (const what of (await playLife(seed)).seen) seen.add(what);
  expect([...seen]).toEqual(
    expect.arrayContaining([
      ...['the token may reduce', 'a clerk accepts: subscription', 'a clerk accepts: end', 'a clerk accepts: refund'],
      ...['wins a chargeback', 'cancels with a refund', 'changes from years to months', 'reduces', 'adds an item'],
      ...['begins in the old shop', 'sets up a server', 'buys an item for other desktops'],
      ...['is cancelled after failed payments', 'comes back', 'resells'],
      ...['a clerk continues the customer', 'a clerk makes a new customer'],
    ]),
  );
});

it('a seed gives the same life again', async () => {
  const { story } = await playLife(1);
  expect((await playLife(1)).story).toEqual(story);
  expect((await playLife(2)).story).not.toEqual(story);
});
