/**
 * Converts FlexNet license files and options files to lic's terms and policies. `@lic/flexnet/lmstat` formats a status
 * report like `lmstat`.
 *
 * @packageDocumentation
 */
export { encodingNotes } from './conversion/encoding-notes.ts';
export { groupNotes, type ImportNote, type NoteGroup } from './conversion/note.ts';
export { type OtherMaker, otherMakerOf } from './conversion/other-makers.ts';
export { type ImportedLicense, importLicense } from './license/import-license.ts';
export { serversOfLicense } from './license/servers.ts';
export { type ImportedOptions, importOptions } from './options/import-options.ts';
