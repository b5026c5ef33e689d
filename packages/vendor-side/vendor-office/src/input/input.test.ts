import { readFileSync } from 'node:fs';
import { errorCode, errorMessage } from '@lic/interfaces';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { machine } from '../testing/sample-office.ts';
import { dateOf, dayOf, lastDayOf } from './calendar.ts';
import { exampleCatalog, parseCatalog } from './catalog.ts';
import { formatRequest, parseRequest, requestBytesMax } from './request.ts';

it.each([
  ['2026-01-11', '1y', '2027-01-10'],
  ['2027-01-31', '1m', '2027-02-28'],
  ['2028-01-30', '1m', '2028-02-29'],
  ['2027-03-01', '1y', '2028-02-29'],
  ['2028-02-29', '1y', '2029-02-28'],
  ['2026-08-31', '18m', '2028-02-29'],
  ['2026-12-31', '1d', '2026-12-31'],
  ['2026-12-31', '2027-06-30', '2027-06-30'],
])('a term from %s for %s ends on %s', (first, term, last) => {
  expect(dateOf(lastDayOf(dayOf(first), term))).toBe(last);
});

describe('a catalog', () => {
  it('is valid as the example and in the reference', () => {
    const page = readFileSync(new URL('../../../../../docs/reference/vendor-office.md', import.meta.url), 'utf8');
    for (const text of [exampleCatalog('1'), /```yaml\n(.*?)```/s.exec(page)?.[1] ?? ''])
      expect(parseCatalog(text, 'catalog.yaml')).toMatchObject({ bindHosts: true, serverCounts: [1, 3] });
  });

  it.each([
    ['{ name: a, version: 12.0 }', 'products.p.features[0].version: expected a version in quotes'],
    ['{ name: a, version: "1", expiresAt: 2030-01-01 }', 'expiresAt'],
    ['{ name: a, version: "1", sharersMax: 2 }', 'invalid product "p"'],
    ['{ name: a, version: "1", count: 5 000 }', 'count: expected a whole number'],
    ['{ name: a', 'is not YAML'],
  ])('with the feature %s is refused', (feature, message) => {
    const text = `vendor: v\nproducts:\n  p:\n    features: [${feature}]`;
    expect(() => parseCatalog(text, 'catalog.yaml')).toThrow(message);
  });
});

describe('a request', async () => {
  const request = await machine(1, 'lic1');
  const withServer = (fields: object) => ({ ...request, servers: [{ ...request.servers[0], ...fields }] });

  it.each([
    ['a rank', withServer({ rank: 1 })],
    ['a term', { ...request, supersedes: ['a'] }],
    ['a path as a name', withServer({ name: '../../a' })],
    ['an escape sequence', withServer({ address: 'tls://a\u001b[2J:1' })],
    ['the host id of two machines', withServer({ hostId: `host:m${'1'.repeat(16)}.m${'2'.repeat(16)}` })],
    ['an empty host id', withServer({ hostId: 'host:' })],
    ['too many servers', { ...request, servers: Array.from({ length: 10 }, () => request.servers[0]) }],
  ])('with %s is refused', (_, value) => {
    expect(() => parseRequest(JSON.stringify(value))).toThrow("The request can't be accepted");
  });

  it('has a size limit', () => {
    expect(parseRequest(formatRequest(request))).toEqual(request);
    expect(() => parseRequest(formatRequest(request).padEnd(requestBytesMax + 1))).toThrow(String(requestBytesMax));
  });

  it('is refused with a short message without control characters, whatever it contains', () => {
    const text = fc.string({ unit: fc.constantFrom('\u001b', '\u202e', '\r', 'a'.repeat(5000), '"'), maxLength: 4 });
    const values = fc.oneof(
      text.map((key) => withServer({ [`x${key}`]: 1 })),
      fc.jsonValue(),
    );
    const property = fc.property(
      fc.oneof(
        text,
        values.map((value) => JSON.stringify(value)),
      ),
      (input) => {
        try {
          parseRequest(input);
          return false;
        } catch (error) {
          const message = errorMessage(error).replaceAll('\n', '');
          return errorCode(error) === 'REQUEST_INVALID' && message.length < 3000 && !/[\p{Cc}\u202e]/u.test(message);
        }
      },
    );
    fc.assert(property, { seed: 1 });
  });
});
