import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { expectGenerated } from '@lic/common/src/testing/generated-part.ts';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { summaryTables } from '@lic/protocol/internal';
import { execFileSync } from '@lic/support/children';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { adviceReasons, recordCsvColumns, summaryColumns } from '@lic/usage/internal';
import { describe, expect, it } from 'vitest';
import { lic } from '../../../../testing/lic.ts';

const root = fileURLToPath(new URL('../../../../../../../', import.meta.url));
const guide = readFileSync(`${root}docs/run/seats/usage.md`, 'utf8');
const reference = readFileSync(`${root}docs/reference/usage-record.md`, 'utf8');
const example = `${root}examples/usage-record`;
const [firstFile = ''] = readdirSync(example).sort();

/** Each command of the guide with what it prints there. */
const shown = [...guide.matchAll(/```console\n\$ lic ([^\n]*)\n(.*?)```/gs)].map(([, command = '', output = '']) => ({
  command,
  output,
}));

describe('docs/run/seats/usage.md', () => {
  it('shows what lic prints', async () => {
    expect(shown).toHaveLength(4);
    for (const { command, output } of shown) {
      const { stdout } = await lic(...command.replaceAll('examples/', `${root}examples/`).split(' '));
      expect(stdout.replaceAll(root, '')).toBe(output);
    }
  });

  it('links to a row for each reason of the advice', () => {
    const rows = Object.entries(adviceReasons).map(([reason, meaning]) => `| \`${reason}\` | ${meaning} |`);
    expectGenerated('reference/advice.md', 'reasons', ['| Reason | |', '|---|---|', ...rows].join('\n'));
  });

  it('has valid prices', () => {
    expect(parsePolicy(/```yaml\n(.*?)```/s.exec(guide)?.[1] ?? '').prices?.features).toHaveLength(5);
  });
});

describe('docs/reference/usage-record.md', () => {
  it('has the columns of each table of a summary', () => {
    const rows = summaryTables.map((table) => `| \`${table}\` | \`${summaryColumns(table).join('`, `')}\` |`);
    expectGenerated('reference/usage-record.md', 'tables', ['| Table | Columns |', '|---|---|', ...rows].join('\n'));
  });

  it('has a row for each column of CSV, in their order', () => {
    const rows = Object.entries(recordCsvColumns).map(([column, meaning]) => `| \`${column}\` | ${meaning} |`);
    expectGenerated('reference/usage-record.md', 'columns', ['| Column | |', '|---|---|', ...rows].join('\n'));
  });

  it('has a script that follows the chain with sha256sum alone', { tags: 'slow' }, async () => {
    const [, script = ''] = /```sh\n(previous=.*?)```/s.exec(reference) ?? [];
    await using directory = await TemporaryDirectory.make();
    const run = async (text: string): Promise<string> => {
      await writeFile(directory.at('FILE'), text);
      return execFileSync('sh', ['-c', script], { cwd: directory.path, encoding: 'utf8' });
    };
    const text = readFileSync(`${example}/${firstFile}`, 'utf8');
    expect(await run(text)).toBe('');
    const lines = text.split('\n');
    expect(await run(text.replace('"user":"ben"', '"user":"eve"'))).toMatch(/^broken: .*"user":"eve"/);
    expect(await run(lines.toSpliced(3, 1).join('\n'))).toBe(`broken: ${lines[4]}\n`);
  });
});
