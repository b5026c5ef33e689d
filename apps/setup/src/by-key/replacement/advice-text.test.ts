import { expect, it } from 'vitest';
import { adviceText } from './advice-text.ts';
import type { Advice } from './steps.ts';

const textOf = (advice: Advice): string => adviceText(advice, { config: '/srv/config.yaml', dir: '/srv' }).join('\n');

it.for<Advice>([
  { kind: 'newLedger', after: 'singleServer', hasBackup: false },
  { kind: 'newLedger', after: 'triad', hasBackup: false },
  { kind: 'backupOrLoss', isOldMachine: true },
  { kind: 'backupOrLoss', isOldMachine: false },
])('offers --backup first, and an empty ledger only with --yes: %o', (advice) => {
  const text = textOf(advice);
  expect(text).toMatch(/To keep [^\n]* --backup FILE\..*To begin without [^.]* --yes\.$/s);
  expect(text.match(/begin without/g)).toHaveLength(1);
});

it.for(['singleServer', 'triad'] as const)('offers no empty ledger after a %s if a backup was given', (after) => {
  const text = textOf({ kind: 'newLedger', after, hasBackup: true });
  expect(text).toMatch(/The backup is restored.*--stopped/s);
  expect(text).not.toMatch(/--yes|without/i);
});
