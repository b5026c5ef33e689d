import fc from 'fast-check';
import { expect, it } from 'vitest';
import { licenseOf, requestedSeats } from './slurm-licenses.ts';

const vendors = { acme: { servers: [], vendorKey: '', licenses: { cad2: { feature: 'CAD', version: '2' } } } };

it('maps the licenses of configured vendors to features, and leaves the others to Slurm', () => {
  expect(licenseOf('mesher@acme', vendors)).toEqual({ vendor: 'acme', feature: 'mesher' });
  expect(licenseOf('cad2@acme', vendors)).toEqual({ vendor: 'acme', feature: 'CAD', version: '2' });
  for (const name of ['cad', 'cad@other', 'cad@constructor', '@acme']) expect(licenseOf(name, vendors)).toBeUndefined();
});

it('sums the seats of a request, however the user has spelled it', () => {
  const item = fc.record({
    name: fc.constantFrom('a@acme', 'b@acme', 'a@other', 'disk'),
    count: fc.integer({ min: 1, max: 99 }),
    sign: fc.constantFrom(':', '*', '='),
  });
  const property = fc.property(fc.array(item), fc.constantFrom(',', ';'), (items, separator) => {
    const text = items.map(({ name, count, sign }) => (count === 1 ? name : name + sign + count)).join(separator);
    const expected: Record<string, number> = {};
    for (const { name, count } of items) if (name.endsWith('@acme')) expected[name] = (expected[name] ?? 0) + count;
    expect(requestedSeats(text, vendors)).toEqual(expected);
  });
  fc.assert(property, { seed: 1 });
});

it.each(['a@acme:many', 'a@acme:1:2', 'a@acme:-1', 'a@acme|b@acme'])('refuses to book %s', (text) => {
  expect(() => requestedSeats(text, vendors)).toThrow("can't be booked");
});
