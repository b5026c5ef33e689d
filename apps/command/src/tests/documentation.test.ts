import { readFileSync } from 'node:fs';
import { configSchema } from '@lic/common/src/config/config-keys.ts';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { usageErrorCodes } from '@lic/common/src/system/usage-error.ts';
import { expectGenerated } from '@lic/common/src/testing/generated-part.ts';
import type { DenialCodeEntry } from '@lic/core';
import { denialCodes } from '@lic/core/internal/ledger';
import { type NoticeCodeEntry, noticeCodes } from '@lic/protocol/internal';
import { describe, expect, it } from 'vitest';
import { commandTable, commonOptions } from '../testing/command-reference.ts';
import { keyTable } from '../testing/key-table.ts';
import { messageTables } from '../testing/message-tables.ts';
import { verbTable } from '../testing/verb-table.ts';

const page = (name: string): string => readFileSync(new URL(`../../../../docs/${name}`, import.meta.url), 'utf8');
const configuration = page('reference/configuration.md');
const cli = page('reference/commands.md');

const examples = [...configuration.matchAll(/```yaml\n(.*?)```/gs)].map(([, text = '']) => text);
it('docs/reference/configuration.md has examples that can be used', () => {
  expect(examples).toHaveLength(2);
  for (const example of examples) expect(parseServerConfig(example, 'example').listen).toHaveLength(2);
  expect(parseServerConfig(examples[0] ?? '', 'example')).toMatchObject({ failbackAfter: 60_000, lease: 120_000 });
});

it('docs/run/etcd.md has examples that can be used', () => {
  const text = page('run/etcd.md');
  const written = [...text.matchAll(/```yaml\n(.*?)```/gs)].map(([, yaml = '']) => yaml.replaceAll(/^ {3}/gm, ''));
  expect(written).toHaveLength(2);
  const least = 'license: a\nvendorKey: b\nidentity: c\ndata: d\nlisten: [tcp://a:1]\n';
  for (const yaml of written) expect(parseServerConfig(least + yaml, 'example').consensus.kind).toBe('etcd');
});

it('docs/reference/configuration.md has all keys as they are declared', () => {
  expectGenerated('reference/configuration.md', 'keys', keyTable(configSchema()));
});

it('docs/reference/administration-requests.md has all administrative verbs as they are declared', () => {
  expectGenerated('reference/administration-requests.md', 'verbs', verbTable());
});

it('docs/reference/protocol.md has the fields of all messages as they are declared', () => {
  expectGenerated('reference/protocol.md', 'messages', messageTables());
});

it('docs/reference/denials.md has all codes as they are declared', () => {
  const rows = Object.entries<DenialCodeEntry>(denialCodes).map(([code, { source, field, retryable, explanation }]) => {
    const decider = source === 'server' ? 'servers' : source;
    const where = field === undefined ? decider : `${decider}: \`${field}\``;
    return `| \`${code}\` | ${where} | ${retryable === true ? 'yes' : 'no'} | ${explanation} |`;
  });
  const head = ['| Code | Decided by | May be granted later | What it means |', '|---|---|---|---|'];
  expectGenerated('reference/denials.md', 'codes', [...head, ...rows].join('\n'));
});

it('docs/reference/notices.md has all notices as they are declared', () => {
  const rows = Object.entries<NoticeCodeEntry>(noticeCodes).map(
    ([code, { severity, meaning, advice, isPublic }]) =>
      `| \`${code}\` | ${severity}${isPublic ? '' : ', masked'} | ${meaning} | ${advice} |`,
  );
  const head = ['| Code | Severity | What it means | What to do |', '|---|---|---|---|'];
  expectGenerated('reference/notices.md', 'notices', [...head, ...rows].join('\n'));
});

it('docs/run/monitoring.md has an example of alerts that can be used', () => {
  const [yaml = ''] = /^alerts:\n.*?(?=```)/ms.exec(page('run/monitoring.md')) ?? [];
  const { alerts } = parseServerConfig(`${examples[0]}${yaml}`, 'example');
  expect(alerts).toMatchObject({
    webhooks: [{ format: 'slack' }, { severity: 'critical' }],
    email: { username: 'lic' },
  });
});

describe('docs/reference/commands.md', () => {
  it('has all commands and options as they are declared', () => {
    expectGenerated('reference/commands.md', 'commands', commandTable());
  });

  it('explains the common options', () => {
    for (const { long } of commonOptions) expect(cli).toContain(`\`${long}`);
  });
});

it('docs/reference/commands.md names the errors that exit with 2', () => {
  for (const code of usageErrorCodes) if (code !== 'USAGE') expect(cli).toContain(`\`${code}\``);
});
