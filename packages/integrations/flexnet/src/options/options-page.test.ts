import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { importOptions } from './import-options.ts';

const page = readFileSync(new URL('../../../../../docs/reference/flexnet.md', import.meta.url), 'utf8');
const section = page.slice(page.indexOf('\n## FlexNet options files'));
const block = (kind: string): string => new RegExp(`\`\`\`${kind}\n(.*?)\`\`\``, 's').exec(section)?.[1] ?? '';

it('docs/reference/flexnet.md shows the result of importing its options file', () => {
  const { policy, notes } = importOptions(block('flexnet-options'))!;
  expect(policy).toBe(block('yaml'));
  expect(notes.map(({ line, keyword, why }) => `line ${line}: ${keyword}: ${why}\n`).join('')).toBe(block('notes'));
});
