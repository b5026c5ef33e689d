import { describe, expect, it } from 'vitest';
import { TestTriad } from '../testing/test-triad.ts';
import { encodeMessage } from '../wire/codec.ts';

const code = (expected: string) => expect.objectContaining({ code: expected });

describe('a server whose invariant breaks', () => {
  it('stops, and reports the reason, its state and its last inputs; the others continue', async () => {
    const errors: { text: string; fields: Record<string, unknown> }[] = [];
    const triad = await TestTriad.start('broken', {
      onError: (text, fields) => errors.push({ text, fields: fields as Record<string, unknown> }),
    });
    const a = await triad.decided();
    await triad.propose(a, 'x');
    const pending = a.consensus.propose(Buffer.from('y'));
    pending.catch(() => {});
    // Another server that claims the very term that this one leads.
    triad.hub.inject('c', 'a', encodeMessage({ type: 'round', term: 1, round: 1, commit: 0, acknowledged: [] }));
    await triad.until(() => a.consensus.status().state === 'fenced');
    await expect(pending).rejects.toEqual(code('UNKNOWN'));
    await expect(a.consensus.propose(Buffer.from('z'))).rejects.toEqual(code('NOT_IN_CONTROL'));
    await expect(a.consensus.readBarrier()).rejects.toEqual(code('NOT_IN_CONTROL'));
    await expect(a.consensus.changeMembers([])).rejects.toEqual(code('NOT_IN_CONTROL'));
    await expect(a.consensus.transferControl('b')).rejects.toEqual(code('NOT_IN_CONTROL'));
    expect(a.consensus.status().trouble).toMatch(/c claims to be the leader of term 1/);
    const broken = errors.find(({ text }) => text.includes('violated an invariant'))!;
    expect(broken.fields.report).toMatchObject({ role: 'leader', term: 1, peers: [{ id: 'b' }, { id: 'c' }] });
    const { inputs } = broken.fields.report as { inputs: string[] };
    expect(inputs.length).toBeGreaterThan(10);
    expect(inputs.at(-1)).toMatch(/^\d+ ms, round, peer c, term 1, at 1$/);
    await triad.until(() => triad.leader !== undefined);
    expect(triad.leader).not.toBe(a);
  });

  it('stays up, fenced, and leaves its disk unchanged if the stored data breaks an invariant at its start', async () => {
    const triad = await TestTriad.start('stored');
    const leader = await triad.decided();
    await triad.propose(leader, 'x');
    const c = triad.servers.find((server) => server !== leader)!;
    triad.kill(c);
    // Entries of a term above the stored one.
    const entries = [{ index: 9, term: 7, kind: 'command' as const, data: Buffer.from('?') }];
    await triad.boot(c, undefined, {
      contents: { vote: { term: 1, votedFor: null }, snapshot: undefined, entries, damage: undefined },
    });
    expect(c.consensus.status()).toMatchObject({
      state: 'fenced',
      trouble: expect.stringMatching(
        /the log on disk contains entries of term 7, but the stored term is 1\. Keep the data directory/,
      ),
    });
    const before = JSON.stringify(c.disk);
    await triad.propose(leader, 'y');
    await triad.run(5_000);
    expect(JSON.stringify(c.disk)).toBe(before);
    expect(c.consensus.status().state).toBe('fenced');
  });
});
