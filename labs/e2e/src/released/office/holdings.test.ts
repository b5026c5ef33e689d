import { expect, it } from 'vitest';
import { between } from '../releases.ts';
import { unpackSample } from '../sample.ts';
import { setClockAfter, succeeds } from './clerk.ts';

it.for(between('0.4.0', '0.4.0'))(
  "continues the holdings that $version has added to a later release's, and brings no cancelled seats back",
  { tags: 'slow' },
  async (release) => {
    await using office = await unpackSample(release, 'holdings');
    await setClockAfter(office.at('licenses/ben/ben-0005.lic'));
    const clerk = (...args: readonly string[]) => succeeds(...args, '--office', office.path);

    const stored = await clerk('customers');
    expect(stored).toMatch(/^ann .* compare=8 permanently; maintenance until 2098-12-31$/m);
    expect(stored).toMatch(/^ben .* active .* compare=1$/m);

    for (const customer of ['ann', 'ben'])
      await clerk('issue', customer, '--add', 'compare=1', '-k', office.at('vendor.key'), '--yes');
    const continued = await clerk('customers');
    expect(continued).toMatch(/^ann .* compare=9 permanently; maintenance until 2098-12-31$/m);
    expect(continued).toMatch(/^ben .* active .* compare=2$/m);
  },
);
