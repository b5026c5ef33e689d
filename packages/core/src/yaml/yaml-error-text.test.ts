import { errorMessage } from '@lic/interfaces';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parsePolicy } from '../policy/parse-policy.ts';
import { parseYaml } from './parse-yaml.ts';
import { yamlPlaceText } from './yaml-error-text.ts';

function messageOf(parse: () => unknown): string | undefined {
  try {
    parse();
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

it.each([
  [
    'features:\n  cad: max: 3',
    3,
    'Nested mappings are not allowed in compact mappings. See column 8 of "  cad: max: 3".',
  ],
  ['features: [\n', 3, 'end with a ]. The file ends there.'],
  ['---\na: 1', 2, 'A second document begins here. Remove the "---". See column 1 of "---".'],
  ['a: "EXAMPLE\\kim"', 2, 'Put a name with a backslash in single quotes. See column 12 of'],
  [`a: [${'b, '.repeat(99)}@c, ${'d, '.repeat(99)}]`, 2, /See column 302 of "….{80}…"\.$/],
])('explains a syntax error in whole sentences, with its line: case %#', (rest, line, expected) => {
  for (const parse of [parsePolicy, parseYaml]) {
    const message = messageOf(() => parse(`policy: 1\n${rest}`));
    expect(message).toContain(`line ${line}: `);
    expect(message).toMatch(expected);
  }
});

it('marks a quoted line as cut only if it is', () => {
  const side = 'x'.repeat(40);
  expect(yamlPlaceText(side + side, 40, 41)).toBe(`See column 41 of "${side}${side}".`);
  expect(yamlPlaceText(`x${side}${side}x`, 41, 42)).toBe(`See column 42 of "…${side}${side}…".`);
});

it('points to the lines above an error in an empty line', () => {
  expect(yamlPlaceText('a: [\n\nb: 1', 5, 1)).toBe('Check the lines above it.');
});

it('does not quote a file that has secrets', () => {
  expect(messageOf(() => parseYaml('password: hunter2: x', { hasSecrets: true }))).toBe(
    'line 1: Nested mappings are not allowed in compact mappings. See column 11.',
  );
});

it('ends the message about any broken YAML with a full stop, on one line', () => {
  const text = fc.string({ unit: fc.constantFrom(...'a: \n\t-[]{},"\'&*!|>#%?@\\'), maxLength: 30 });
  fc.assert(
    fc.property(text, (written) => {
      expect(messageOf(() => parseYaml(written)) ?? '.').toMatch(/^.*\.$/);
      expect(messageOf(() => parsePolicy(written))).toMatch(/\.$/);
    }),
    { seed: 1, numRuns: 300 },
  );
});
