import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const unindented = (code: string): string => code.replaceAll(/^ +/gm, '');

it('every code block of the guide is part of this example', () => {
  const files = ['main.ts', 'service.ts', 'license-status.ts', 'call-log.ts', 'serverless.ts', '../policy.yaml'];
  const example = unindented(files.map(read).join(''));
  const blocks = read('../../../docs/embed/services.md').match(/(?<=^```\w+\n).*?(?=^```$)/gms) ?? [];
  expect(blocks).not.toEqual([]);
  expect(blocks.filter((block) => !example.includes(unindented(block)))).toEqual([]);
});
