import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { linkPattern } from '../docs-checks/markdown.mjs';
import { clientDirectories, manifestOf, packageDirectories } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { changelogFile, hasEntryFor, parseChangeset, pendingChanges, withVersion } from './changelog.mjs';

const parts = ['@lic/server', '@lic/client-c', '@lic/client-cpp', '@lic/core'];
const [preface, earlier] = ['# Changelog\n\nAll parts.\n\n', '## 0.1.0\n\nSeats.\n'];

function bumped(...changesets: (readonly [file: string, names: string, bump: string, text: string])[]): string {
  const changes = changesets.map(([file, names, bump, text]) => {
    const header = names.split(' ').map((name) => `'@lic/${name}': ${bump}\n`);
    return parseChangeset(file, `---\n${header.join('')}---\n\n${text}\n`);
  });
  return withVersion(preface + earlier, { version: '0.2.0', changes, parts });
}

test('a new version has each change once, grouped by what users have to know, and earlier versions stay', () => {
  expect(
    bumped(
      ['a', 'core', 'patch', 'A crash.'],
      ['b', 'core client-c server', 'minor', 'Backups,\nin one file.'],
      ['c', 'server', 'patch', 'Upgrade: Add `--yes`.'],
      ['d', 'server', 'minor', 'Summary: This version has backups.'],
      ['e', 'server', 'none', 'Nothing for users.'],
    ),
  ).toBe(`${preface}## 0.2.0

This version has backups.

### When you upgrade

- **Server:** Add \`--yes\`.

### New

- **Server, C:** Backups,
  in one file.

### Fixed

- **\`core\`:** A crash.

${earlier}`);
});

test('numbered changesets come first, the others follow by product, and empty groups are left out', () => {
  const changelog = bumped(
    ['a', 'core', 'minor', 'fifth'],
    ['b', 'client-c', 'minor', 'fourth'],
    ['c', 'server', 'minor', 'third'],
    ['10-d', 'server', 'minor', 'second'],
    ['9-e', 'core', 'minor', 'first'],
  );
  expect(changelog.match(/(?<=\*\* |### ).+/g)).toEqual(['New', 'first', 'second', 'third', 'fourth', 'fifth']);
});

test.for(['core', 'client-cpp core', 'server client-c core', 'server client-c client-cpp core'])(
  'an entry for %s counts for exactly these parts',
  (names) => {
    const changelog = bumped(['a', names, 'patch', 'Unlike C, `core` and\nthe Server.']);
    expect(parts.filter((name) => hasEntryFor(changelog, name))).toEqual(names.split(' ').map((one) => `@lic/${one}`));
  },
);

test('the changelog begins with the current version', () => {
  expect(/^## (.+)/m.exec(readFileSync(changelogFile, 'utf8'))?.[1]).toBe(manifestOf(root).version);
});

test('each changeset names only packages that exist, or else it would stop `npm run bump`', () => {
  const names = [...packageDirectories(), ...clientDirectories()].map((directory) => manifestOf(directory).name);
  const unknown = pendingChanges().flatMap(({ file, packages }) =>
    packages.filter((name) => !names.includes(name)).map((name) => `${file}: ${name}`),
  );
  expect(unknown).toEqual([]);
});

// tooling/docs-checks/docs.test.ts follows the links.
test('each changeset is short, and links to a page', () => {
  for (const { file, text } of pendingChanges().filter(({ packages }) => packages.length > 0)) {
    expect.soft(text.split('\n').length, `lines of ${file}`).toBeLessThanOrEqual(3);
    expect.soft(text.replaceAll(linkPattern, ']').length, `characters of ${file}`).toBeLessThanOrEqual(300);
    expect.soft(text.match(linkPattern), `links of ${file}`).not.toBeNull();
  }
});
