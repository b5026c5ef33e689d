import { writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../../testing/lic.ts';

const incidents = [
  { code: 'LICENSE_SUPERSEDED', text: 'License a is in force, although license b has superseded it.' },
  { code: 'OTHER_INSTANCE', text: 'First.' },
  { code: 'OTHER_INSTANCE', text: 'Again\u001b[2J.' },
];

it('lic report and lic report verify begin with the incidents, also those of a damaged record', async () => {
  await using directory = await TemporaryDirectory.make();
  const file = directory.at('usage.jsonl');
  const lines = incidents.map((one, at) => ({
    n: at + 1,
    at: `2026-12-0${at + 1}T08:00:00.000Z`,
    kind: 'incident',
    ...one,
    hash: '',
  }));
  await writeFile(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  for (const command of [['verify'], [], ['--feature', 'compare', '--from', '2026-12-03']]) {
    const { stdout } = await lic('report', ...command, file);
    expect(stdout.split('\n').slice(0, 4)).toEqual([
      'The servers have recorded 3 incidents:',
      '  LICENSE_SUPERSEDED at 2026-12-01 08:00 UTC, record 1',
      '    License a is active, although license b has superseded it.',
      '  OTHER_INSTANCE at 2026-12-03 08:00 UTC, record 3, the last of 2 since 2026-12-02 08:00 UTC',
    ]);
    expect(stdout).not.toContain('\u001b[2J');
    const json = await lic('report', ...command, file, '--json');
    expect(JSON.parse(json.stdout).incidents).toMatchObject([{ times: 1 }, { code: 'OTHER_INSTANCE', times: 2 }]);
  }
  const masked = await lic('report', file, '--mask');
  expect(masked.stdout).toContain('LICENSE_SUPERSEDED');
  expect(masked.stdout).not.toContain('License a');
});
