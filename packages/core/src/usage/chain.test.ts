import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { chainRecord, chainStart, hashesOf } from './chain.ts';

describe('the chain of the usage record', () => {
  it('can be followed with sha256sum alone', () => {
    const first = chainRecord(chainStart, { n: 1, kind: 'opened' });
    const second = chainRecord(first.hash, { n: 2, kind: 'policy' });
    const sha256 = (text: string) => createHash('sha256').update(text).digest('hex');
    expect(first.hash).toBe(sha256(`${'0'.repeat(64)}{"n":1,"kind":"opened"}`));
    expect(second.line).toBe(`{"n":2,"kind":"policy","hash":"${sha256(`${first.hash}{"n":2,"kind":"policy"}`)}"}`);
  });

  it('detects any change to a line', () => {
    fc.assert(
      fc.property(fc.string(), fc.nat(), fc.string({ minLength: 1 }), (note, at, added) => {
        const { line, hash } = chainRecord(chainStart, { n: 1, note });
        expect(hashesOf(chainStart, line)).toEqual({ found: hash, expected: hash });
        const place = at % (line.length + 1);
        const changed = hashesOf(chainStart, line.slice(0, place) + added + line.slice(place));
        expect(changed === undefined || changed.found !== changed.expected).toBe(true);
        expect(hashesOf(hash, line)?.expected).not.toBe(hash);
      }),
    );
  });

  it('rejects malformed lines', () => {
    for (const line of ['', '{}', '{"n":1}', '{"n":1,"hash":"12"}']) expect(hashesOf(chainStart, line)).toBeUndefined();
  });
});
