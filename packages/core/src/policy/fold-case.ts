import type { Asker, PolicyDocument, SelectorKind } from './document.ts';

/**
 * Alphabets whose case mappings no longer change, so servers agree on them whatever Unicode version their Node.js has.
 */
const stableLetters = /[\0-\u058f\u1e00-\u1fff]+/g;
const otherThanAscii = /[^ -~]/;
const isFolded: ReadonlySet<SelectorKind | undefined> = new Set(['user', 'host']);

/** Maps names that differ only in case to the same text. */
export function foldCase(name: string): string {
  if (!otherThanAscii.test(name)) return name.toLowerCase();
  // `toLowerCase` writes a sigma at the end of a word as ς, and elsewhere as σ.
  return name.replaceAll(stableLetters, (part) => part.toLowerCase().replaceAll('ς', 'σ'));
}

/** Folds the names of users and hosts if the policy says `ignoreCase`. */
export function foldDocument(document: PolicyDocument): PolicyDocument {
  if (document.ignoreCase !== true) return document;
  const groups = (all: PolicyDocument['groups']) =>
    Object.fromEntries(Object.entries(all).map(([name, members]) => [name, [...new Set(members.map(foldCase))]]));
  return {
    ...document,
    groups: groups(document.groups),
    hostGroups: groups(document.hostGroups),
    rules: document.rules.map((rule) => (isFolded.has(rule.by) ? { ...rule, name: foldCase(rule.name!) } : rule)),
  };
}

/** Folds the names of an asker, for a policy that says `ignoreCase`. */
export function foldAsker(asker: Asker): Asker {
  return { ...asker, user: foldCase(asker.user), host: foldCase(asker.host) };
}
