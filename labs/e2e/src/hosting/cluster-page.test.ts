import { readFileSync } from 'node:fs';
import { standbyOptions } from '@lic/support/haproxy';
import { quorumOfStandbys, selectReceived } from '@lic/support/postgres';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';

const page = readFileSync(inRepository('docs/sell/hosting.md'), 'utf8');

it("the manual's configurations of HAProxy are those that the tests run", () => {
  const shipped = readFileSync(inRepository('packaging/hosting/haproxy.cfg'), 'utf8');
  const [first, second] = shipped.match(/^ {2}server .*/gm) ?? [];
  const withStandby = `${first} ${standbyOptions.first}\n${second} ${standbyOptions.further}\n`;
  expect([...page.matchAll(/^```haproxy\n(.*?)^```/gms)].map(([, text]) => text)).toEqual([shipped, withStandby]);
});

it("the manual's setting and query for PostgreSQL are those that the tests use", () => {
  expect(page).toContain(`\nsynchronous_standby_names = '${quorumOfStandbys}'\n`);
  expect(page).toContain(` ${selectReceived}\n`);
});
