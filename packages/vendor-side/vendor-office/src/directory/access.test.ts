import { chmodSync, existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fixedModes } from '@lic/support/fixed-modes';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { copyOffice } from '../copy/copy-office.ts';
import { Office } from '../office/office.ts';
import { Sales } from '../sales/sales.ts';
import { OfficeDirectory } from './office-directory.ts';

const modeOf = (...path: string[]): string => (statSync(join(...path)).mode & 0o777).toString(8);

const sale = { customer: 'ann', products: { studio: 1 }, for: '1y', machines: 1 };

async function sellIn(path: string): Promise<Office> {
  const office = await Office.create(path, { vendor: 'acme' });
  await new Sales(office).sell(sale);
  return office;
}

/** The distinct modes of the journals and their directories. */
function journalModes(path: string): string[] {
  const names = readdirSync(join(path, 'journals'), { recursive: true, encoding: 'utf8' });
  expect(names).toContainEqual(expect.stringContaining('ann.jsonl'));
  return [...new Set(['.', ...names].map((name) => modeOf(path, 'journals', name)))].sort();
}

describe.skipIf(process.platform === 'win32')('the permissions of an office', { tags: 'slow' }, () => {
  it('admit only the owner to a new office and to its copy', async () => {
    await using directory = await TemporaryDirectory.make();
    const [path, copy] = [directory.at('office'), directory.at('copy')];
    mkdirSync(copy, 0o755);
    await copyOffice((await sellIn(path)).store, new OfficeDirectory(copy));
    for (const one of [path, copy]) {
      expect([modeOf(one), modeOf(one, 'catalog.yaml')]).toEqual(['700', '600']);
      expect(journalModes(one)).toEqual(['600', '700']);
    }
  });

  it("leave a directory with other files open, and close the office's own", async () => {
    await using directory = await TemporaryDirectory.make();
    chmodSync(directory.path, 0o755);
    writeFileSync(directory.at('notes'), '');
    await sellIn(directory.path);
    expect([modeOf(directory.path), modeOf(directory.path, '.lic')]).toEqual(['755', '700']);
    expect(journalModes(directory.path)).toEqual(['600', '700']);
  });

  it('refuse a new office, a copy and a first secret on a file system that has none', async () => {
    await using directory = await TemporaryDirectory.make();
    const unsold = await Office.create(directory.at('unsold'), { vendor: 'acme' });
    using _ = await fixedModes(0o755);
    const refusal = { code: 'SECRET_PATH_UNSAFE', message: expect.stringContaining('has mode 755') };
    await expect(sellIn(directory.at('new'))).rejects.toMatchObject(refusal);
    await expect(copyOffice(unsold.store, new OfficeDirectory(directory.at('copy')))).rejects.toMatchObject(refusal);
    await expect(new Sales(unsold).sell(sale)).rejects.toMatchObject(refusal);
    expect([readdirSync(directory.at('new')), readdirSync(directory.at('copy'))]).toEqual([[], []]);
    expect(existsSync(directory.at('unsold/office.secret'))).toBe(false);
  });

  it('are not required of an office that has its secret, and may be fixed if they are private', async () => {
    await using directory = await TemporaryDirectory.make();
    using _private = await fixedModes(0o700);
    const office = await sellIn(directory.path);
    using _open = await fixedModes(0o777);
    await new Sales(office).sell({ ...sale, customer: 'ben' });
    expect([...(await office.store.journal()).customers.keys()]).toEqual(['ann', 'ben']);
  });

  it.each(['.', 'office'])("admit the group of a shared directory, with the office at '%s'", async (below) => {
    await using directory = await TemporaryDirectory.make();
    chmodSync(directory.path, 0o2775);
    await sellIn(directory.at(below));
    expect([modeOf(directory.at(below)), modeOf(directory.at(below), '.lic/staged')]).toEqual(['770', '770']);
    expect(journalModes(directory.at(below))).toEqual(['660', '770']);
  });
});
