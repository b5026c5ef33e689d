import { expect, it } from 'vitest';
import { sampleLicense } from '../sample-license.test.data.ts';

const withData = (vendorData: string) => [{ name: 'compare', version: '12.0', count: 1, vendorData }];

it('terms with placeholders are not signed, and the error names each', async () => {
  await expect(
    sampleLicense({ licensee: 'FILL IN: the customer', features: withData('fill in') }),
  ).rejects.toMatchObject({
    code: 'LICENSE_INVALID',
    details: {
      issues: [
        { path: 'licensee', problem: 'not filled in' },
        { path: 'features[0].vendorData', problem: 'not filled in' },
      ],
    },
  });
});

it('a text that only resembles a placeholder is signed', async () => {
  expect(await sampleLicense({ licensee: 'Fill Industries', features: withData('may fill in forms') })).toContain(
    'Fill Industries',
  );
});
