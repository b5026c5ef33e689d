// Plurals, lines and escapes, for lic's own packages. They may change in any version.
export { plain, visible } from '../text/hidden-characters.ts';
export { lineAt, withLineFeeds } from '../text/lines.ts';
export { plural, pluralForm } from '../text/plural.ts';
