import type { ServerMessage } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { holdMs, TestTriad, type TriadOptions } from '../testing/test-triad.ts';

const earlierProgram = 'An earlier program run by this user on this host holds a seat';
const silentHolder = 'A client that holds a seat has stopped responding';

function denialOf(answer: ServerMessage) {
  if (answer.t !== 'denied') throw new Error(`Not a denial: ${JSON.stringify(answer)}`);
  return answer.denial;
}

/** These users take a seat of `cad` each, a second apart, and lose their connections. */
async function withSilentHolders(users: readonly string[], options: TriadOptions = {}) {
  const triad = await TestTriad.start({ features: [{ name: 'cad', count: users.length }], ...options });
  const freeAtMs: number[] = [];
  for (const user of users) {
    const holder = await triad.client(user);
    await holder.hold();
    freeAtMs.push(triad.runtime.now() + holdMs);
    holder.link.cut();
    await triad.pass(1_000);
  }
  const deny = async (user: string) => denialOf(await (await triad.client(user)).checkout());
  return { triad, freeAtMs, deny };
}

it("says when the first of a user's own silent programs frees its seat, and that is true", async () => {
  const { triad, freeAtMs, deny } = await withSilentHolders(['bob', 'ann', 'ann']);
  const { earliestMs = 0, message } = await deny('ann');
  expect(earliestMs).toBeCloseTo(freeAtMs[1]!, -2);
  expect(message).toMatch(new RegExp(`in use\\. ${earlierProgram}.* in about 5 s,`));
  expect(message).not.toContain('Wait in the queue');
  await triad.pass(earliestMs - triad.runtime.now() + 250);
  await (await triad.client('ann')).hold({ count: 2 });
});

it('says so at the end of a wait too', async () => {
  const { triad, freeAtMs } = await withSilentHolders(['ann']);
  const ann = await triad.client('ann');
  await ann.checkout({ waitMs: 500 });
  expect((await ann.link.next('denied')).denial.earliestMs).toBeCloseTo(freeAtMs[0]!, -2);
});

it("says so if the silent program has used up the user's maximum", async () => {
  const policy = { features: { cad: { max: [{ user: 'ann', count: 1 }] } } };
  const { deny } = await withSilentHolders(['ann'], { features: [{ name: 'cad', count: 5 }], policy, host: {} });
  const { code, message } = await deny('ann');
  expect([code, message]).toEqual(['MAX_REACHED', expect.stringContaining(earlierProgram)]);
  expect(message).not.toContain(silentHolder);
});

it("tells of other users' silent programs only on hosted seats", async () => {
  const own = await withSilentHolders(['bob']);
  expect(await own.deny('ann')).not.toHaveProperty('earliestMs');
  const hosted = await withSilentHolders(['bob', 'eve'], { host: {} });
  const { earliestMs, message } = await hosted.deny('ann');
  expect(earliestMs).toBeCloseTo(hosted.freeAtMs[0]!, -2);
  expect(message).toMatch(new RegExp(`${silentHolder}.* in about 5 s\\.$`));
});

it.each([
  [['ann', 'bob'], false],
  [['bob', 'eve', 'ann'], true],
])('on hosted seats with the silent holders %j, tells ann of another one: %s', async (users, tells) => {
  const { freeAtMs, deny } = await withSilentHolders(users, { host: {} });
  const { earliestMs, message } = await deny('ann');
  expect(earliestMs).toBeCloseTo(freeAtMs[0]!, -2);
  expect([message.includes(earlierProgram), message.includes(silentHolder)]).toEqual([true, tells]);
});

it('promises nothing because of holders that respond, or of silent ones with other features', async () => {
  const features = [
    { name: 'cad', count: 1 },
    { name: 'solver', count: 1 },
  ];
  const { triad } = await withSilentHolders(['ann'], { features, host: {} });
  await (await triad.client('ann')).hold({ feature: 'solver' });
  const ann = await triad.client('ann');
  const denial = denialOf(await ann.checkout({ feature: 'solver', more: [{ feature: 'cad', count: 1 }] }));
  expect(denial).toMatchObject({ feature: 'solver', message: expect.not.stringContaining('stopped responding') });
  expect(denial).not.toHaveProperty('earliestMs');
});

it('does not take a waiting client that is late with its heartbeats for an earlier program', async () => {
  const triad = await TestTriad.start();
  const ann = await triad.client();
  await ann.hold();
  await ann.checkout({ waitMs: 4_000 });
  expect((await ann.link.next('denied')).denial).not.toHaveProperty('earliestMs');
});
