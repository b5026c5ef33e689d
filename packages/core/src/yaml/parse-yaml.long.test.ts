import { expect, it } from 'vitest';
import { parseYaml } from './parse-yaml.ts';

it.each([
  ['keys', (at: number) => `key-${at}: 1`],
  ['anchors and aliases', (at: number) => `- [&a${at} x, *a${at}]`],
])('reads ten times the %s in about ten times the CPU time', (_, lineAt) => {
  const cpuOf = (lines: number): number => {
    const text = Array.from({ length: lines }, (_, at) => lineAt(at)).join('\n');
    const before = process.cpuUsage();
    parseYaml(text);
    return process.cpuUsage(before).user;
  };
  const small = cpuOf(4000);
  expect(cpuOf(40_000)).toBeLessThan(30 * small);
});
