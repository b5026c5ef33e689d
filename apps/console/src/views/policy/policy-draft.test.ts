import { expect, it } from 'vitest';
import { Drafts, type PolicyDraft } from '../../page/drafts.ts';
import { afterDiscard, afterEdit, afterRestore, firstLines } from './policy-draft.ts';

const draftOf = (text: string, baseText: string | null = 'policy: 1\n'): PolicyDraft => ({
  text,
  base: { text: baseText } as PolicyDraft['base'],
});

const storedCharsMax = 1_000;

function openTab(storage: Map<string, string | undefined>, author: string): Drafts {
  const drafts = new Drafts((name) => ({
    read: () => storage.get(name),
    write(text) {
      const fits = (text?.length ?? 0) <= storedCharsMax;
      if (fits) storage.set(name, text);
      return fits;
    },
  }));
  drafts.author.value = author;
  return drafts;
}

it.each([
  ['policy: 1\n', 'policy: 1\n'],
  ['policy: 1\n', 'policy: 1\r\n'],
  [firstLines, null],
])('an edit that leads back to the original text leaves no draft (%#)', (text, baseText) => {
  expect(afterEdit(draftOf(`${text}#`, baseText)).policy?.text).toBe(`${text}#`);
  expect(afterEdit(draftOf(text, baseText)).policy).toBeUndefined();
});

it('every discarded draft can be restored, and restoring loses none', () => {
  const drafts = openTab(new Map(), 'ann');
  for (const text of ['first', 'second']) {
    drafts.change(afterEdit(draftOf(text)));
    drafts.change(afterDiscard(drafts.own.value));
  }
  drafts.change(afterEdit(draftOf('third')));
  const restore = (): string | undefined => {
    drafts.change(afterRestore(drafts.own.value));
    return drafts.own.value.policy?.text;
  };
  expect([restore(), restore(), restore()]).toEqual(['second', 'first', 'third']);
});

it('only its author gets a draft, also after a reload, and erases only that one', () => {
  const storage = new Map<string, string | undefined>([['cy', '{damaged']]);
  const drafts = openTab(storage, 'ann');
  drafts.change(afterEdit(draftOf('by ann')));
  for (const other of [undefined, 'cy', 'ben']) {
    drafts.author.value = other;
    expect(drafts.own.value).toEqual({});
  }
  drafts.change(afterEdit(draftOf('by ben')));
  drafts.erase();
  expect([drafts.own.value, storage.get('ben')]).toEqual([{}, undefined]);
  expect(openTab(storage, 'ann').own.value.policy?.text).toBe('by ann');
});

it('keeps a draft that does not fit the storage, and says whose it is until it is gone', () => {
  const drafts = openTab(new Map(), 'ann');
  const long = '#'.repeat(storedCharsMax);
  drafts.change(afterEdit(draftOf(long)));
  drafts.author.value = 'ben';
  drafts.change(afterEdit(draftOf('by ben')));
  drafts.author.value = 'ann';
  expect([drafts.own.value.policy?.text, drafts.unstored.value]).toEqual([long, ['ann']]);
  drafts.change(afterDiscard(drafts.own.value));
  expect(drafts.unstored.value).toEqual([]);
});
