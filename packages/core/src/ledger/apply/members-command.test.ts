import type { DirectoryMember } from '@lic/interfaces';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkPolicy } from '../../policy/check-policy.ts';
import { policyLimits } from '../../policy/document.ts';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { parseUsageLine } from '../../usage/line.ts';
import { formatMemberChanges, parseMemberChanges } from '../../usage/member-changes.ts';
import { whyUndecodable } from '../commands/version-gates.ts';
import { directoryVersion, unreadGroupsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

const features = [{ name: 'cad', count: 3 }];
const policyText = (rules: string, design = '{ directory: Design }') =>
  `policy: 1\ngroups: { design: ${design} }\nfeatures: { cad: { ${rules} } }`;
const policy = (text: string) => ({ kind: 'policy', text, document: parsePolicy(text) }) as const;
const members = (set: readonly (string | DirectoryMember)[], remove: readonly string[] = []) =>
  ({
    kind: 'members',
    group: 'Design',
    set: set.map((user) => (typeof user === 'string' ? { user } : user)),
    remove,
    isLast: true,
  }) as const;

function fixtureWith(rules: string, ...users: readonly (string | DirectoryMember)[]): LedgerFixture {
  const fixture = new LedgerFixture(features);
  fixture.run(members(users));
  fixture.run(policy(policyText(rules)));
  return fixture;
}

function outcomeOf(fixture: LedgerFixture, user: string): string {
  const reply = fixture.client(`c${fixture.index}`, { user }).checkout('cad');
  return reply.kind === 'denied' ? reply.denial.code : reply.kind;
}

async function restored(chunks: AsyncIterable<Uint8Array>) {
  const copy = createLedger({ verifyLicense: () => {} });
  await copy.restore(chunks);
  return copy;
}

it("counts a new member's lingering seat for the group's reservation", () => {
  const fixture = fixtureWith('reserve: [{ group: design, count: 1 }]');
  fixture.install([{ name: 'cad', count: 3, lingerSeconds: 600 }]);
  const ann = fixture.client('ann', { user: 'ann' });
  ann.checkin(ann.take('cad'));
  expect(fixture.pool('cad')?.reserved).toBe(1);
  fixture.run(members(['ann']));
  expect(fixture.pool('cad')?.reserved).toBeUndefined();
});

it('lets members in whatever the case of their names, and records only changes', () => {
  const fixture = fixtureWith('include: [{ group: design }]', { user: 'Ann', through: 'Layout' }, 'bob');
  expect(['aNN', 'cem'].map((user) => outcomeOf(fixture, user))).toEqual(['granted', 'NOT_INCLUDED']);
  expect(fixture.ledger.explainGroups('ANN')).toEqual([{ name: 'design', directory: 'Design', through: 'Layout' }]);
  const records = ({ lines }: ReturnType<LedgerFixture['run']>) => lines.map(({ line }) => parseUsageLine(line));
  expect(records(fixture.run(members(['Ann', 'Cem'], ['BOB', 'nobody'])))).toMatchObject([
    { kind: 'members', group: 'Design', text: '+cem\n-bob' },
  ]);
  expect(['cem', 'bob'].map((user) => outcomeOf(fixture, user))).toEqual(['granted', 'NOT_INCLUDED']);
  expect(records(fixture.run(policy('policy: 1')))).toMatchObject([{}, { kind: 'membersDropped', group: 'Design' }]);
  expect(fixture.ledger.directoryGroup('Design')).toBeUndefined();
});

it('gives a disabled account nothing, and keeps its exclusion', () => {
  const eve = { user: 'eve', isDisabled: true } as const;
  expect(outcomeOf(fixtureWith('include: [{ group: design }]', eve), 'eve')).toBe('NOT_INCLUDED');
  expect(outcomeOf(fixtureWith('exclude: [{ group: design }]', eve), 'eve')).toBe('EXCLUDED');
});

it('excludes everybody until the list of an excluded group is complete', () => {
  const fixture = new LedgerFixture(features);
  fixture.run(policy(policyText('exclude: [{ group: design }]')));
  fixture.run({ ...members(['eve']), isLast: false });
  expect([outcomeOf(fixture, 'ann'), fixture.ledger.groupsOf('eve')]).toEqual(['EXCLUDED', []]);
  fixture.run(members([]));
  expect(['ann', 'eve'].map((user) => outcomeOf(fixture, user))).toEqual(['granted', 'EXCLUDED']);
});

it('excludes everybody again once the members are unknown, from the version that can record it', async () => {
  const unread = { ...members([]), isLast: false, isUnread: true } as const;
  const fixture = fixtureWith('exclude: [{ group: design }]');
  expect(outcomeOf(fixture, 'ann')).toBe('granted');
  fixture.run(unread);
  expect(outcomeOf(fixture, 'bob')).toBe('EXCLUDED');
  expect((await restored(fixture.ledger.snapshot())).directoryGroup('Design')?.isRead).toBe(false);
  fixture.run(members([]));
  expect(outcomeOf(fixture, 'bob')).toBe('granted');
  expect(whyUndecodable({ ...unread, at: 0 }, unreadGroupsVersion - 1)).toContain('ledger version 16');
});

it('counts seats and orders the queue as a policy that lists the same members does', { tags: 'slow' }, () => {
  const rules = [
    'reserve: [{ group: design, count: 1 }], max: [{ group: design, count: 2 }], priority: [{ group: design, level: 1 }]',
    'exclude: [{ group: design }]',
  ];
  const users = ['ann', 'bob', 'cem', 'dee'];
  const step = fc.oneof(fc.constantFrom(...users), fc.subarray(users), fc.nat(9));
  const isAlike = (rule: string, steps: readonly (string | string[] | number)[]) => {
    const [linked, listed] = [fixtureWith(rule), new LedgerFixture(features)];
    listed.run(policy(policyText(rule, '[]')));
    for (const [at, one] of steps.entries()) {
      if (Array.isArray(one)) {
        linked.run(members(one, users));
        listed.run(policy(policyText(rule, JSON.stringify(one))));
      }
      const [first, second] = [linked, listed].map((fixture) => {
        const { ledger } = fixture;
        if (typeof one === 'string') fixture.client(`c${at}`, { user: one }).checkout('cad', { waitMs: 1000 });
        const grants = [...ledger.grants()].filter((_, index) => index === one).map(({ id }) => id);
        fixture.run({ kind: 'revoke', grants, reason: '' });
        fixture.run({ kind: 'settle', grants });
        const requester = (user: string) => ({ user, host: '', project: '', product: '', display: '', address: '' });
        const explained = users.map((user) => ledger.explainPolicy('cad', requester(user)));
        return JSON.stringify([explained, ledger.pools(), [...ledger.queue('cad')]]);
      });
      expect(first).toBe(second);
    }
  };
  const steps = fc.array(step, { minLength: 8, maxLength: 14 });
  fc.assert(fc.property(fc.constantFrom(...rules), steps, isAlike), { seed: 1, numRuns: 8 });
});

it('has the members in the hash and in a snapshot, as they were when it began', async () => {
  const fixture = fixtureWith('max: [{ group: design, count: 1 }]', { user: 'Ann', through: 'Layout' });
  const many = Array.from({ length: ledgerLimits.membersPerCommandMax }, (_, at) => `${at}`.padEnd(120, 'x'));
  fixture.run(members(many));
  outcomeOf(fixture, 'ann');
  const [hash, chunks] = [fixture.ledger.hash(), fixture.ledger.snapshot()];
  fixture.run(members(['Ann']));
  expect(fixture.ledger.hash()).not.toBe(hash);
  const copy = await restored(chunks);
  expect([copy.hash(), copy.directoryGroup('Design')?.members.size]).toEqual([hash, many.length + 1]);
  const requester = { user: many[0]!, host: '', project: '', product: '', display: '', address: '' };
  expect(copy.explainPolicy('cad', requester).code).toBe('MAX_REACHED');
});

it('needs its ledger version, and takes only bounded commands', () => {
  const fixture = new LedgerFixture(features, { ledgerVersion: directoryVersion - 1 });
  expect(fixture.reply(members(['ann']))).toMatchObject({ code: 'BAD_COMMAND' });
  expect(fixture.reply(policy(policyText('idle: 1h')))).toMatchObject({ code: 'LEDGER_VERSION' });
  fixture.run({ kind: 'raiseVersion', ledgerVersion: directoryVersion });
  const tooMany = Array<string>(ledgerLimits.membersPerCommandMax + 1).fill('ann');
  for (const users of [tooMany, ['ann\n+eve']])
    expect(fixture.reply(members(users))).toMatchObject({ code: 'BAD_COMMAND' });
  const tooLong = 'x'.repeat(policyLimits.directoryNameCharsMax + 1);
  expect(() => parsePolicy(policyText('idle: 1h', `{ directory: ${tooLong} }`))).toThrow('one directory group');
});

it.each(['[]', '', '{ directory: Design, members: [eve] }'])('accepts all rules for the group "%s"', (design) => {
  const rules = [
    'include: [{ user: ann }], reserve: [{ group: design, count: 2 }], exclude: [{ user: eve }]',
    'include: [{ group: design }], max: [{ user: ann, count: 1 }]',
  ];
  const licensed = [{ name: 'cad', version: '1.0', count: 3 }];
  for (const rule of rules) expect(checkPolicy(parsePolicy(policyText(rule, design)), licensed)).toEqual([]);
});

it('reads the changes of a record as they were written', () => {
  const names = fc.array(fc.string({ minLength: 1 }));
  const isKept = (joined: string[], left: string[]) =>
    expect(parseMemberChanges(formatMemberChanges({ joined, left }))).toEqual({ joined, left });
  fc.assert(
    fc.property(names, names, (joined, left) => void isKept(joined, left)),
    { seed: 1, numRuns: 50 },
  );
});

it('denies a waiting checkout once the list that excludes it is unknown again', () => {
  const fixture = fixtureWith('exclude: [{ group: design }]');
  fixture.client('holder').take('cad', { count: 3 });
  fixture.client('ann').checkout('cad', { waitMs: 1000 });
  const { events } = fixture.run({ ...members([]), isLast: false, isUnread: true });
  expect(events).toMatchObject([{ kind: 'unqueued', denial: { code: 'EXCLUDED' } }]);
});

it('keeps a list complete through a change that is not marked as its last part', () => {
  const fixture = fixtureWith('include: [{ group: design }]', 'ann');
  fixture.run({ ...members(['bob']), isLast: false });
  expect(['ann', 'bob'].map((user) => outcomeOf(fixture, user))).toEqual(['granted', 'granted']);
});

it('records an unchanged list only when it becomes complete', () => {
  const fixture = new LedgerFixture(features);
  const recorded = [false, true, true].map((isLast) => fixture.run({ ...members([]), isLast }).lines.length);
  expect(recorded).toEqual([0, 1, 0]);
});

it("counts what a service holds for others toward its group's limit, once it is a member", () => {
  const fixture = fixtureWith('max: [{ group: design, count: 1 }]', 'ann');
  fixture.client('web', { user: 'web' }).take('cad', { user: 'cem' });
  fixture.run(members(['web']));
  expect(outcomeOf(fixture, 'ann')).toBe('MAX_REACHED');
});

it('admits a checkout that waits for the limit of a group that its user leaves', () => {
  const fixture = fixtureWith('max: [{ group: design, count: 1 }]', 'ann', 'bob');
  outcomeOf(fixture, 'ann');
  fixture.client('bob', { user: 'bob' }).checkout('cad', { waitMs: 1000 });
  fixture.run(members([], ['bob']));
  expect([...fixture.ledger.queue('cad')]).toMatchObject([{ user: 'bob', limit: 'admitted' }]);
});
