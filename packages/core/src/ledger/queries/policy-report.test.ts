import { expect, it } from 'vitest';
import type { PolicyDocument } from '../../policy/document.ts';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { allSteps } from '../../steps/all-steps.ts';
import { applyCommand } from '../apply/apply-command.ts';
import { LedgerState } from '../state/ledger-state.ts';
import { initializeCommand, LedgerFixture, secretHash, sessionId, startMs } from '../testing/ledger-fixture.ts';
import { type PolicyPreview, previewPolicy } from './policy-report.ts';

const grants = 2_000;
const rule = { line: 3, feature: 'compare', kind: 'max', by: 'user', name: '*', count: 1 } as const;
const document: PolicyDocument = { groups: {}, hostGroups: {}, rules: [rule] };
const excludingLeft = parsePolicy(
  'policy: 1\ngroups: { left: { directory: Left } }\nfeatures: { compare: { exclude: [{ group: left }] } }',
);

function populated(): LedgerState {
  const state = new LedgerState();
  applyCommand(state, initializeCommand([{ name: 'compare', count: 2 * grants }]));
  for (let i = 0; i < grants; i++) takeAs(state, `u${i}`, 1);
  takeAs(state, 'u0', 2);
  return state;
}

function takeAs(state: LedgerState, name: string, seq: number): void {
  const opening = { secretHash: secretHash(name), user: name, host: 'h' };
  const session = { at: startMs, session: sessionId(name), seq, awaited: seq, attempt: 1, epoch: seq === 1 ? 0 : 1 };
  applyCommand(state, {
    kind: 'checkout',
    ...session,
    ...(seq === 1 ? { opening } : {}),
    feature: 'compare',
    count: 1,
  });
}

/** Runs a preview, and calls `meanwhile` between its steps. */
function run(state: LedgerState, meanwhile: (step: number) => void): PolicyPreview {
  const work = previewPolicy(state, document);
  for (let step = 0; ; step++) {
    const { done, value } = work.next();
    if (done === true) return value;
    meanwhile(step);
  }
}

it('examines a few grants per step, all as of the first step', { tags: 'slow' }, () => {
  const state = populated();
  let steps = 0;
  const preview = run(state, (step) => {
    steps++;
    // None of these grants existed when the preview began.
    takeAs(state, `u${grants - 1 - step}`, 2);
    takeAs(state, `late${step}`, 1);
  });
  expect(steps).toBeGreaterThan(grants / 128);
  expect(preview).toMatchObject({
    added: ['compare: max user * 1'],
    denied: [{ user: 'u0', code: 'MAX_REACHED', has: 2, rule: { line: 3 } }],
    deniedCount: 1,
  });
  // The next preview sees the current grants.
  expect(run(state, () => {}).deniedCount).toBe(1 + steps);
});

it('still sees grants that end during the scan', { tags: 'slow' }, () => {
  const state = populated();
  const preview = run(state, (step) => {
    if (step === 0) applyCommand(state, { kind: 'reclaim', at: startMs, session: sessionId('u0'), silentMs: 1e9 });
  });
  expect(preview.denied).toMatchObject([{ user: 'u0', has: 2 }]);
});

it('changes nothing, and releases the state when abandoned', { tags: 'slow' }, () => {
  const state = populated();
  const hash = state.hash();
  const work = previewPolicy(state, document);
  work.next();
  work.return({ added: [], removed: [], areGroupsChanged: false, denied: [], deniedCount: 0 });
  run(state, () => {});
  expect(state.hash()).toBe(hash);
});

it('counts no checkout that waits for a limit', () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 2 }]);
  fixture.run({ kind: 'policy', text: 'policy: 1', document });
  const ann = fixture.client('ann');
  ann.take('compare');
  expect(ann.checkout('compare', { waitMs: 1000 }).kind).toBe('queued');
  expect(allSteps(fixture.ledger.previewPolicy(document)).denied).toEqual([]);
});

it('applies the rules of a feature to the seats that it takes from a suite', () => {
  const fixture = new LedgerFixture([{ name: 'studio', count: 2, suite: [{ name: 'compare', version: '1.0' }] }]);
  fixture.client('ann').take('compare', { count: 2 });
  expect(allSteps(fixture.ledger.previewPolicy(document)).denied).toMatchObject([{ feature: 'compare', has: 2 }]);
});

it('counts held and queued seats together, and tokens at their price', () => {
  const fixture = new LedgerFixture([
    { name: 'pool', count: 3, tokens: [{ name: 'compare', version: '1.0', tokens: 3 }] },
  ]);
  const ann = fixture.client('ann');
  ann.take('compare');
  ann.checkout('compare', { waitMs: 1000 });
  const rules = [rule, { ...rule, line: 4, feature: 'pool', count: 5 }];
  expect(allSteps(fixture.ledger.previewPolicy({ ...document, rules })).denied).toMatchObject([
    { feature: 'compare', has: 2 },
    { feature: 'pool', has: 6 },
  ]);
});

it('says whether the groups change', () => {
  const { ledger } = new LedgerFixture([{ name: 'compare', count: 1 }]);
  const previews = [document, { ...document, groups: { team: ['ann'] } }].map((one) => ledger.previewPolicy(one));
  expect(previews.map((work) => allSteps(work).areGroupsChanged)).toEqual([false, true]);
});

it('takes the supposed members of a directory group in place of the stored ones', () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 2 }]);
  for (const user of ['ann', 'bob']) fixture.client(user, { user }).take('compare');
  fixture.run({ kind: 'members', group: 'Left', set: [{ user: 'ann' }], remove: [], isLast: true });
  const supposed = () => new Map([['bob', { user: 'bob' }]]);
  expect(allSteps(fixture.ledger.previewPolicy(excludingLeft)).denied).toMatchObject([{ user: 'ann' }]);
  expect(allSteps(fixture.ledger.previewPolicy(excludingLeft, supposed)).denied).toMatchObject([{ user: 'bob' }]);
});

it('takes everybody for a member of an excluded directory group that has not been read', () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 2 }]);
  fixture.client('ann', { user: 'ann' }).take('compare');
  expect(allSteps(fixture.ledger.previewPolicy(excludingLeft)).denied).toMatchObject([{ user: 'ann' }]);
});
