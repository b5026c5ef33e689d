import { expect, it } from 'vitest';
import type { TestClient } from '../testing/test-client.ts';
import { TestTriad } from '../testing/test-triad.ts';

const waitMs = 60_000;

function triadWithLimit(count: number): Promise<TestTriad> {
  const policy = { features: { cad: { max: [{ user: '*', count }] } } };
  const server = { clientLimits: { waitingPerAddress: 1 } };
  return TestTriad.start({ features: [{ name: 'cad', count: 10 }], policy, server });
}

it("runs five tasks two at a time, beyond their address's share of the queue", { tags: 'slow' }, async () => {
  const triad = await triadWithLimit(2);
  const tasks: TestClient[] = [];
  for (let at = 0; at < 5; at++) tasks.push(await triad.client('ann'));
  const answers = [];
  for (const task of tasks) answers.push(await task.checkout({ waitMs }));
  const waiting = { t: 'queued', place: { isAtLimit: true } };
  expect(answers).toMatchObject([{ t: 'granted' }, { t: 'granted' }, waiting, waiting, waiting]);
  for (const [at, task] of tasks.entries()) {
    await triad.pass(1_100);
    const grants = [...triad.ledger.grants()];
    expect(grants.map(({ session }) => session)).toEqual(tasks.slice(at, at + 2).map(({ session }) => session));
    expect(task.link.pushed('granted')).toHaveLength(at < 2 ? 0 : 1);
    await task.checkin(grants[0]!);
  }
});

it('serves a waiter that was admitted without a connection once it resumes', { tags: 'slow' }, async () => {
  const triad = await triadWithLimit(1);
  const [first, second] = [await triad.client('ann'), await triad.client('ann')];
  const grant = await first.hold();
  await second.checkout({ waitMs });
  second.link.cut();
  await first.checkin(grant);
  await triad.pass(1_100);
  expect([...triad.ledger.grants()]).toEqual([]);
  await second.resume(await triad.connect());
  await triad.pass();
  expect(triad.ledger.grantsOf(second.session)).toHaveLength(1);
});

it('names the limit when the wait times out', { tags: 'slow' }, async () => {
  const triad = await triadWithLimit(1);
  const ann = await triad.client('ann');
  await ann.hold();
  await ann.checkout({ waitMs: 1_000 });
  expect((await ann.link.next('denied')).denial).toMatchObject({
    code: 'WAIT_OVER',
    rule: { source: 'policy' },
    message: expect.stringContaining('limits user ann to 1 seat of "cad"'),
  });
});
