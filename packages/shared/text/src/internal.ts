// Decoding of users' files, for lic's own packages. It may change in any version.
export { decodeLeniently, decodeText } from './decode-text.ts';
export { type DecodedText, decodeAnyText, type Encoding } from './detect-encoding.ts';
