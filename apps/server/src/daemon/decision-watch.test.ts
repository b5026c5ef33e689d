import { LicError, silentLogger } from '@lic/interfaces';
import { notice } from '@lic/protocol';
import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { DecisionWatch } from './decision-watch.ts';
import type { VendorDecision } from './vendor-decision.ts';

const at = (key: string) => ({ key, address: `tls://${key}:7411` });
const replaced: VendorDecision = {
  kind: 'replaced',
  identity: 'a',
  atMs: 1_000,
  isSecondPool: true,
  servers: [at('x')],
};
const accepted: VendorDecision = {
  kind: 'accepted',
  identity: 'a',
  inForce: ['a', 'b', 'c'],
  joining: [at('x'), at('y')],
};

/** The server with the key `a`. The test changes the fields of `site`, as pulls and administrators would. */
function serverWith(decision: VendorDecision) {
  const world = createVirtualWorld({ seed: 1 });
  const site: { saved: string | undefined; mark: string | undefined; keys: string[] } = {
    saved: JSON.stringify(decision),
    mark: undefined,
    keys: ['a', 'b', 'c'],
  };
  const read = async (text: string | undefined): Promise<string> => {
    if (text === undefined) throw new LicError('ENOENT', 'There is no such file.');
    return text;
  };
  const files = {
    readDecision: () => read(site.saved),
    readMark: () => read(site.mark),
    async writeMark(mark: string | undefined) {
      site.mark = mark;
    },
  };
  const delay = new AnswerDelay(world, onTestFinished);
  delay.reads(files, 'readDecision', 'readMark');
  delay.writes(files, 'writeMark');
  const start = async (): Promise<DecisionWatch> => {
    const watch = new DecisionWatch({
      runtime: world.runtime('server'),
      logger: silentLogger,
      identity: 'a',
      serversInForce: () => site.keys.map((key) => ({ key, name: `server-${key}` })),
      ...files,
    });
    await watch.start();
    return watch;
  };
  return { site, start, pass: () => world.run({ forMs: 5_000 }) };
}

it('keeps the notice over a restart and a damaged file, and ends it when a pull removes the file', async () => {
  const { site, start, pass } = serverWith(replaced);
  const watch = await start();
  expect(watch.notices()).toMatchObject([{ code: 'SERVER_REPLACED', severity: 'critical' }]);
  site.saved = '{';
  await pass();
  expect(watch.notices()).toHaveLength(1);
  site.saved = undefined;
  await pass();
  expect(watch.notices()).toEqual([]);
});

it('has one incident for each replacement, also after a restart', async () => {
  const { site, start, pass } = serverWith(replaced);
  const watch = await start();
  const incident = watch.pending();
  expect(incident).toMatchObject({ code: 'SERVER_REPLACED', text: expect.stringMatching(/^server-a: .*x:7411/) });
  await watch.onRecorded(incident!);
  expect(watch.pending()).toBeUndefined();
  expect((await start()).pending()).toBeUndefined();
  site.saved = JSON.stringify({ ...replaced, atMs: 2_000 });
  await pass();
  expect(watch.pending()).toBeDefined();
});

it('ignores the decision about an earlier identity key of the machine', async () => {
  const watch = await serverWith({ ...replaced, identity: 'earlier' }).start();
  expect(watch.notices()).toEqual([]);
  expect(watch.pending()).toBeUndefined();
});

it('names each accepted server in turn, and none that a later decision has replaced', async () => {
  const { site, start } = serverWith(accepted);
  const watch = await start();
  const advised = () => watch.notices().map(({ advice }) => /`(.*)`/.exec(advice)?.[1]);
  expect(advised()).toEqual(['lic license admit x']);
  site.keys = ['a', 'x', 'c'];
  expect(advised()).toEqual(['lic license admit y']);
  site.keys = ['a', 'x', 'y'];
  expect(advised()).toEqual([]);
  site.keys = ['a', 'z', 'y'];
  expect(advised()).toEqual([]);
});

it.for([accepted, { ...accepted, ...replaced }])('names the admissions before an expiry: $kind', async (decision) => {
  const { site, start } = serverWith(decision);
  const watch = await start();
  const expiry = notice('FEATURE_ENDED', 'The feature has expired.');
  expect(watch.notices().at(-1)?.text).toMatch(/x:7411 and y:7411.* License renewals are suspended/);
  expect(watch.withAdmissions(expiry).advice).toMatch(/x:7411 and y:7411.*`lic license admit x`/);
  site.keys = ['a', 'x', 'y'];
  expect(watch.withAdmissions(expiry)).toBe(expiry);
});
