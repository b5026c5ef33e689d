import { describe, expect, it, vi } from 'vitest';
import { TestTriad } from '../../sessions/testing/test-triad.ts';
import { listedCharsMax } from '../policy/listed-lines.ts';
import { listedMembersMax } from '../policy/listed-members.ts';

const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `u${at}`);

describe('the answers about a large policy', { tags: 'slow' }, () => {
  it('have its text only once', async () => {
    const triad = await TestTriad.start();
    const text = `policy: 1\n${`#${'-'.repeat(999)}\n`.repeat(listedCharsMax / 1_000 + 50)}`;
    await triad.admin({ verb: 'policyApply', text });
    const shown = await triad.admin({ verb: 'policyShow' });
    expect(shown['text']).toBe(text);
    expect(shown['lines']).toHaveLength(listedCharsMax / 1_000 + 1);
    expect(shown['lines']).toContain('  … and 52 more, which --json shows');
  });

  it('count the members and the denied holders that they do not list', async () => {
    const triad = await TestTriad.start({ features: [{ name: 'cad', count: 200 }] });
    for (const user of names(102)) await (await triad.client(user)).hold();
    const groups = { all: names(listedMembersMax + 5) };
    const text = JSON.stringify({ policy: 1, groups, features: { cad: { exclude: [{ group: 'all' }] } } });
    const preview = await triad.admin({ verb: 'policyCheck', text });
    expect(preview).toMatchObject({ groups: [{ joinCount: listedMembersMax + 5 }], deniedCount: 102 });
    expect(preview).toHaveProperty('groups.0.joins.length', listedMembersMax);
    expect(preview['lines']).toContainEqual(expect.stringContaining(`and ${listedMembersMax - 15} more join`));
    expect(preview['lines']).toContain('  … and 2 more');
  });
});

it('never views all pools in one piece for a request about one feature or grant', async () => {
  const named = { changesMax: 1, per: 'month' } as const;
  const triad = await TestTriad.start({ features: [{ name: 'cad', count: 2, named }] });
  await (await triad.client('ann')).hold();
  const pools = vi.spyOn(triad.ledger, 'pools');
  await triad.admin({ verb: 'explain', feature: 'cad', count: 1, user: 'bob', host: 'desk' });
  await triad.admin({ verb: 'policyExplain', feature: 'cad', user: 'bob' });
  await triad.admin({ verb: 'names' });
  await triad.admin({ verb: 'name', feature: 'cad', user: 'bob' });
  await triad.admin({ verb: 'remove', holder: { user: 'ann' }, reason: 'gone', dryRun: true });
  expect(pools).not.toHaveBeenCalled();
});
