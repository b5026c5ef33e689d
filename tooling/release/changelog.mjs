// The format of the root's CHANGELOG.md. Changesets would write a changelog for each package, so it only sets versions.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/process.mjs';

/** The one changelog, which every artifact of a release contains. */
export const changelogFile = join(root, 'CHANGELOG.md');

/** What the changelog calls each product, in the order of their entries. */
const productTitles = new Map([
  ['@lic/server', 'Server'],
  ['@lic/vendor', 'Office'],
  ['@lic/client', 'JavaScript'],
  ['@lic/client-c', 'C'],
  ['@lic/client-cpp', 'C++'],
  ['@lic/client-dotnet', 'C#'],
  ['@lic/client-fortran', 'Fortran'],
  ['@lic/client-java', 'Java'],
  ['@lic/client-python', 'Python'],
]);

const everyPart = 'All';

/** @param {string} name */
const titleOf = (name) => productTitles.get(name) ?? `\`${name.replace('@lic/', '')}\``;

/**
 * @typedef {object} Change
 * @property {string} file The name of its changeset's file.
 * @property {readonly string[]} packages The packages that it describes. Empty if it has no text.
 * @property {'Summary' | 'When you upgrade' | 'New' | 'Fixed'} group
 * @property {string} text
 */

/** @param {string} file @param {string} content @returns {Change} */
export const parseChangeset = (file, content) => {
  const [, header = '', mark, text = ''] = /^---(.*?)\n---\s*(?:(Summary|Upgrade): )?(.*)/s.exec(content.trim()) ?? [];
  const bumps = [...header.matchAll(/(@lic\/[\w-]+)['"]: *['"]?(major|minor|patch)/g)];
  const byBump = bumps.every(([, , bump]) => bump === 'patch') ? 'Fixed' : 'New';
  const group = mark === 'Upgrade' ? 'When you upgrade' : byBump;
  const packages = text === '' ? [] : bumps.map(([, name = '']) => name);
  return { file, packages, group: mark === 'Summary' ? mark : group, text };
};

/** The changes that no version has yet. */
export const pendingChanges = () =>
  readdirSync(join(root, '.changeset'))
    .filter((file) => file.endsWith('.md'))
    .map((file) => parseChangeset(file, readFileSync(join(root, '.changeset', file), 'utf8')));

/**
 * An entry begins with the products that it concerns. It names other packages only if it concerns no product.
 *
 * @param {Change} change
 * @param {readonly string[]} parts
 */
const entryOf = ({ packages, text }, parts) => {
  const body = text.replaceAll(/\n(?=.)/g, '\n  ');
  if (parts.every((name) => packages.includes(name))) return `- **${everyPart}:** ${body}`;
  const products = [...productTitles.keys()].filter((name) => packages.includes(name));
  const named = products.length > 0 ? products : packages.toSorted();
  return `- **${named.map(titleOf).join(', ')}:** ${body}`;
};

/** Numbered changesets are the main news, and come first. The others are grouped by product. @param {Change} change */
const rankOf = ({ file, packages }) => {
  if (/^\d/.test(file)) return -1;
  const rank = [...productTitles.keys()].findIndex((name) => packages.includes(name));
  return rank < 0 ? productTitles.size : rank;
};

/**
 * Returns the changelog with a section for a new version above the earlier ones.
 *
 * @param {string} changelog
 * @param {{ version: string; changes: readonly Change[]; parts: readonly string[] }} release `parts` has the names of all
 * published packages and clients.
 */
export const withVersion = (changelog, { version, changes, parts }) => {
  const sorted = changes
    .filter(({ packages }) => packages.length > 0)
    .toSorted((a, b) => rankOf(a) - rankOf(b) || a.file.localeCompare(b.file, 'en', { numeric: true }));
  const changesIn = (/** @type {string} */ name) => sorted.filter(({ group }) => group === name);
  const groups = ['When you upgrade', 'New', 'Fixed'].flatMap((heading) => {
    const entries = changesIn(heading).map((change) => entryOf(change, parts));
    return entries.length === 0 ? [] : [`### ${heading}`, entries.join('\n')];
  });
  const [preface = '', ...earlier] = changelog.split(/^(?=## )/m);
  const blocks = [preface, `## ${version}`, ...changesIn('Summary').map(({ text }) => text), ...groups, ...earlier];
  return `${blocks.map((block) => block.trimEnd()).join('\n\n')}\n`;
};

/**
 * Whether these sections of the changelog have an entry that may describe a package. A product must be named. Any
 * other package may also be behind the entry of a product.
 *
 * @param {string} sections @param {string} name
 */
export const hasEntryFor = (sections, name) => {
  const accepted = [everyPart, titleOf(name), ...(productTitles.has(name) ? [] : productTitles.values())];
  return (sections.match(/(?<=^- \*\*).+?(?=:\*\*)/gm) ?? [])
    .flatMap((titles) => titles.split(', '))
    .some((title) => accepted.includes(title));
};
