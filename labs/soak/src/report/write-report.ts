import { mkdirSync, writeFileSync } from 'node:fs';
import { inRepository } from '@lic/support/repository';
import type { SoakReport } from './soak-report.ts';

/** Writes a report and its plots into labs/soak/reports. */
export function writeReport(name: 'soak' | 'curves', { text, plots }: SoakReport): void {
  mkdirSync(inRepository('labs/soak/reports'), { recursive: true });
  const write = (file: string, content: string): void =>
    writeFileSync(inRepository(`labs/soak/reports/${file}`), content);
  write(`${name}.md`, `${text}\n`);
  for (const [plot, svg] of Object.entries(plots)) write(`${plot}.svg`, svg);
}
