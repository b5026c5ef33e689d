import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import { expect, it } from 'vitest';
import { derTag, readElements, writeElement } from './der.ts';

const contentOf = (length: number) => new Uint8Array(length).fill(7);

it.each([
  [0, '0400'],
  [127, '047f'],
  [128, '048180'],
  [255, '0481ff'],
  [256, '04820100'],
])('an element of %d bytes is written with the header %s, and read back', (length, header) => {
  const content = contentOf(length);
  const element = writeElement(derTag.octetString, content);
  expect(bytesToHex(element)).toBe(header + bytesToHex(content));
  expect(readElements(element, [derTag.octetString])).toEqual([content]);
});

it.each([
  ['an indefinite length', '0480', 128],
  ['a length in two bytes that fits in one', '04817f', 127],
  ['a length in three bytes that fits in two', '048200ff', 255],
  ['a length in four bytes', '0483000100', 256],
  ['no length', '04', 0],
  ['less content than its length', '0402', 1],
  ['more content than its length', '0402', 3],
])('an element with %s is refused', (_, header, length) => {
  expect(readElements(Uint8Array.of(...hexToBytes(header), ...contentOf(length)), [derTag.octetString])).toBeNull();
});
