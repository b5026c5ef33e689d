import { canonicalize } from '@lic/core';
import { type BorrowTokenFields, signBorrowToken } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { keyPair, nameServers, signFor, vendor } from '../cluster/cluster-license.ts';
import { lendable, licenseSets } from './license-sets.ts';
import { licenseWithAllTerms, withUnknownTerms } from './license-terms.ts';

/** A stored token, and the error of a product that opens it with these options at `nowMs`; null if it may be used. */
export interface BorrowTokenVector {
  readonly name: string;
  readonly error: string | null;
  readonly vendorKey: string;
  readonly host: string;
  readonly feature: string;
  readonly version: string;
  readonly nowMs: number;
  readonly token: string;
}

type Case = readonly [name: string, error: string | null, changes: Partial<BorrowTokenVector>];

const sinceMs = Date.UTC(2026, 10, 24);

/** Valid and invalid borrow tokens. They are the same in every run. */
export async function borrowTokenVectors(): Promise<readonly BorrowTokenVector[]> {
  const servers = await nameServers(3);
  const [withAddOn] = await licenseSets(servers);
  const signer = servers[0]?.identity;
  if (signer === undefined || withAddOn === undefined) throw new Error('there is no server or no license');
  const [impostor, license] = [await keyPair(91), await signFor(servers, { features: [lendable] })];
  // With every field, so that a new one fails in each client until that client knows it.
  const fields: Required<BorrowTokenFields> = {
    borrow: 'kX9b3Jm5T0uY2cPq7sVwZg',
    feature: 'compare',
    version: '12.0',
    count: 1,
    user: 'ann',
    host: 'ws-17',
    sinceMs,
    untilMs: sinceMs + 5 * dayMs,
    vendorData: lendable.vendorData ?? '',
    instance: 'Yx3qZ0m1TtW5k2nB8vR7cA',
    licenses: [license],
    server: signer.publicKey,
  };
  const sign = (changes: Partial<BorrowTokenFields> & Record<string, unknown>, by = signer) =>
    signBorrowToken({ ...fields, ...changes }, by.privateKeyPem);
  const token = await sign({});
  const forged = await signFor(servers, { features: [lendable], signedBy: impostor });
  const complete = canonicalize(JSON.parse(await licenseWithAllTerms(servers)));
  const ofUnknownTerms = (await withUnknownTerms(complete)).map(
    async ({ name, license: text }): Promise<Case> => [
      name,
      'LICENSE_INVALID',
      { token: await sign({ licenses: [text] }) },
    ],
  );
  const cases: readonly Case[] = [
    ['as it was signed', null, {}],
    ['on its host, in another case and domain', null, { host: 'WS-17.example.com' }],
    ['for seats of a license and an add-on', null, { token: await sign({ count: 4, licenses: [...withAddOn.files] }) }],
    ['on another host', 'BORROW_OTHER_HOST', { host: 'ws-18' }],
    ['at its expiry', 'BORROW_OVER', { nowMs: fields.untilMs }],
    ['changed after it was signed', 'BORROW_SIGNATURE', { token: token.replace('"count":1', '"count":2') }],
    ['of an unlicensed server', 'BORROW_SIGNATURE', { token: await sign({ server: impostor.publicKey }, impostor) }],
    ['with a license of another vendor', 'LICENSE_SIGNATURE', { token: await sign({ licenses: [forged] }) }],
    ['with one license twice', 'LICENSE_SET', { token: await sign({ count: 4, licenses: [license, license] }) }],
    ['for more seats than are licensed', 'NOT_COVERED', { token: await sign({ count: 4 }) }],
    ['for longer than the license allows', 'NOT_COVERED', { token: await sign({ untilMs: sinceMs + 8 * dayMs }) }],
    ['that is cut off', 'BORROW_INVALID', { token: token.slice(0, 100) }],
    ['opened for a lower version', null, { version: '9.5' }],
    ['opened for a higher version', 'NOT_COVERED', { version: '12.1' }],
    [
      'opened for another licensed feature',
      'NOT_COVERED',
      { feature: 'merge', token: await sign({ licenses: [...withAddOn.files] }) },
    ],
    ['of a newer format', 'BORROW_INVALID', { token: await sign({ licBorrow: 2 }) }],
    ['with an unknown field', 'BORROW_INVALID', { token: await sign({ coresMax: 4 }) }],
    ['with every known term', null, { token: await sign({ licenses: [complete] }) }],
    ...(await Promise.all(ofUnknownTerms)),
  ];
  const { host, feature, version } = fields;
  const usual = { vendorKey: vendor.publicKey, host, feature, version, nowMs: sinceMs + dayMs, token };
  return cases.map(([name, error, changes]) => ({ name, error, ...usual, ...changes }));
}
