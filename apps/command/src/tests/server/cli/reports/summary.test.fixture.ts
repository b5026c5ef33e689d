import { appendFile, cp } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { chainRecord } from '@lic/core/internal';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { lic } from '../../../../testing/lic.ts';

export const example = fileURLToPath(new URL('../../../../../../../examples/usage-record', import.meta.url));

/** The example record, continued for two days with these records. */
export async function continued(...records: readonly object[]): Promise<TemporaryDirectory> {
  const directory = await TemporaryDirectory.make();
  await cp(example, directory.path, { recursive: true });
  let { record: n, hash } = JSON.parse((await lic('report', 'verify', example, '--json')).stdout).last;
  for (const [day, ofDay] of [records, [{ kind: 'opened' }]].entries()) {
    const [file, at] = [
      `2026-12-${18 + day}-${String(n + 1).padStart(12, '0')}.jsonl`,
      `2026-12-${18 + day}T12:00:00.000Z`,
    ];
    const lines = ofDay.map((record, index) => {
      const chained = chainRecord(hash, { n: ++n, ...(index === 0 && { after: hash }), at, ...record });
      hash = chained.hash;
      return `${chained.line}\n`;
    });
    await appendFile(directory.at(file), lines.join(''));
  }
  return directory;
}

export const grant = (user: string, inUse: number) => ({
  ...{ kind: 'granted', grant: user, feature: 'compare', version: '12.0', count: 1, user, host: 'ws1' },
  ...{ inUse, seats: 2, project: 'bridge' },
});
