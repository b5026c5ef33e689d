import type { LedgerCommand, Terms } from '@lic/core';
import { createLedger, encodeCommand, ledgerVersions } from '@lic/core/internal/ledger';
import { checkPolicy, parsePolicy } from '@lic/core/internal/policy-text';
import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { importLicense } from '../license/import-license.ts';
import { importOptions } from './import-options.ts';
import { FlexnetModel, type Option, type Person, type Pool } from './testing/flexnet-model.ts';

const license = importLicense(`
INCREMENT f acme 1.0 permanent 2 asset_info=1 BORROW
INCREMENT f acme 1.0 permanent 1 asset_info=2 BORROW
PACKAGE p acme 1.0 COMPONENTS=f
INCREMENT p acme 1.0 permanent 1 BORROW
INCREMENT g acme 1.0 permanent 4 asset_info=1 BORROW
`)!;
const pools: readonly Pool[] = [
  { feature: 'f', count: 2, names: ['f', 'f:asset_info=1'] },
  { feature: 'f', count: 1, names: ['f', 'f:asset_info=2'] },
  { feature: 'f', count: 1, names: ['f', 'p'] },
  { feature: 'g', count: 4, names: ['g', 'g:asset_info=1'] },
];
const groups = {
  'GROUP a': ['ann', 'bob'],
  'GROUP b': ['bob', 'cem'],
  'HOST_GROUP named': ['n1', 'n2'],
  'HOST_GROUP adjacent': ['10.0.0.2', '10.0.0.3'],
  'HOST_GROUP apart': ['10.0.0.2', '10.0.1.*'],
  'HOST_GROUP mixed': ['n1', '10.0.1.*'],
};
const machines = [
  { host: 'n1', address: '10.0.0.2' },
  { host: 'n2', address: '10.0.0.3' },
  { host: 'n3', address: '10.0.1.9' },
];
const people: readonly Person[] = ['ann', 'bob', 'cem', 'dee'].flatMap((user) =>
  machines.map((one) => ({ user, ...one })),
);

const subject = fc.constantFrom(
  ...['USER ann', 'USER bob', 'USER dee', 'HOST n1', 'HOST 10.0.0.3', 'INTERNET 10.0.0.*', 'GROUP undefined'],
  ...Object.keys(groups),
);
const target = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom('f', 'g') },
  fc.constantFrom('f:asset_info=1', 'f:asset_info=2', 'f:asset_info=3', 'g:asset_info=1', 'p'),
);
const optionOf = (keywords: readonly string[], parts: { [Key in keyof Option]?: fc.Arbitrary<Option[Key]> } = {}) =>
  fc.record<Option>({
    keyword: fc.constantFrom(...keywords),
    count: fc.constant(undefined),
    target,
    subject,
    ...parts,
  });
const count = fc.constantFrom(1, 1, 2, 2, 3, 5, 0);
const option = fc.oneof(
  optionOf(['INCLUDE', 'EXCLUDE', 'INCLUDE_BORROW', 'EXCLUDE_BORROW']),
  optionOf(['INCLUDEALL', 'EXCLUDEALL'], { target: fc.constant('') }),
  optionOf(['MAX'], { count, subject: fc.oneof(subject, fc.constantFrom('USER ALL_USERS', 'GROUP ALL_GROUPS')) }),
  { weight: 2, arbitrary: optionOf(['RESERVE'], { count }) },
);

/** Converts the options, and starts a real ledger with the license and the policy. */
function converted(options: readonly Option[]) {
  const lines = [
    ...options.map((one) => [one.keyword, one.count, one.target, one.subject].join(' ')),
    ...Object.entries(groups).map(([name, members]) => `${name} ${members.join(' ')}`),
  ];
  const { policy, notes } = importOptions(lines.join('\n'), license)!;
  const document = parsePolicy(policy);
  expect(checkPolicy(document, license.terms.features).filter(({ isRemark }) => isRemark !== true)).toEqual([]);
  const ledger = createLedger({ verifyLicense: () => undefined });
  const at = Date.UTC(2026, 5, 1);
  let index = 0;
  const apply = (command: LedgerCommand) => ledger.apply(++index, encodeCommand(command)).reply;
  const settings = { leaseMs: 60_000, drift: 0.01, marginMs: 1000, allowShortLeases: false };
  const hash = '0'.repeat(64);
  const ledgerVersion = ledgerVersions.current;
  apply({ kind: 'open', at, license: textOf(license.terms), licenseHash: hash, settings, isNew: true, ledgerVersion });
  expect(apply({ kind: 'policy', at, text: policy, document })).toEqual({ kind: 'ok' });
  return {
    notes,
    checkout({ user, host, address }: Person, feature: string): boolean {
      const envelope = { session: String(index).padEnd(22, '_'), seq: 1, awaited: 1, attempt: 1, epoch: 0 };
      const opening = { secretHash: hash, user, host };
      const { kind } = apply({ kind: 'checkout', at, ...envelope, opening, feature, count: 1, address });
      expect(['granted', 'denied']).toContain(kind);
      return kind === 'granted';
    },
    mayBorrow: (person: Person, feature: string): boolean =>
      ledger.explainPolicy(feature, { ...person, project: '', product: '', display: '' }).borrowBarredBy === undefined,
  };
}

/** A license that the ledger accepts. Its signature is well-formed but not valid. */
function textOf(terms: Terms): string {
  const key = 'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ';
  const signature = { alg: 'Ed25519', keyId: '0123456789abcdef', value: 'A'.repeat(86) };
  const servers = terms.servers.map((server) => ({ ...server, key }));
  return JSON.stringify({
    ...terms,
    lic: 1,
    id: 'a',
    licensee: 'Test',
    issuedAt: '2026-01-01T00:00:00Z',
    servers,
    signature,
  });
}

/** Notes that claim that nobody's seats change. */
const harmless =
  /^no effect|licensed later\.$|never (?:matches|reached)\.$|takes precedence\.$|omitted: no license line|does not restrict anyone|matches nobody|becomes an "exclude"/;

it('generated input: the policy gives the seats to those whom FlexNet gives them, unless a note says otherwise', {
  tags: 'slow',
}, () => {
  const [options, order] = [
    fc.array(option, { maxLength: 4 }),
    fc.array(fc.constantFrom(...people), { minLength: 8, maxLength: 8 }),
  ];
  const compared = { yes: 0, no: 0 };
  fc.assert(
    fc.property(options, order, (lines, requesters) => {
      const lic = converted(lines);
      const flexnet = new FlexnetModel(pools, lines, groups);
      for (const feature of ['f', 'g']) {
        const isAbout = ({ target: name }: Option) => name === '' || name.replace(/^p$/, 'f').startsWith(feature);
        const isNoted = lic.notes.some(
          ({ line, why }) => line <= lines.length && isAbout(lines[line - 1]!) && !harmless.test(why),
        );
        compared[isNoted ? 'no' : 'yes'] += 1;
        if (isNoted) continue;
        const outcomes = (server: Pick<FlexnetModel, 'checkout' | 'mayBorrow'>) =>
          requesters.map((person) => [
            feature,
            person.user,
            server.checkout(person, feature),
            server.mayBorrow(person, feature),
          ]);
        expect(outcomes(lic)).toEqual(outcomes(flexnet));
      }
    }),
    generatedInput(process.env, 100),
  );
  // A converter that put a note on every line would prove nothing.
  expect(compared.yes).toBeGreaterThan(2 * compared.no);
});

it('generated input: INCLUDE lines never close a feature to somebody who has a seat in FlexNet', {
  tags: 'slow',
}, () => {
  fc.assert(
    fc.property(fc.array(optionOf(['INCLUDE']), { maxLength: 3 }), fc.constantFrom(...people), (lines, person) => {
      expect(converted(lines).checkout(person, 'f')).toBe(new FlexnetModel(pools, lines, groups).checkout(person, 'f'));
    }),
    generatedInput(process.env, 30),
  );
});

it('a seed gives the same options, notes and seats again', () => {
  const play = (seed: number) =>
    fc.sample(fc.array(option, { maxLength: 4 }), { seed, numRuns: 3 }).map((lines) => {
      const [lic, flexnet] = [converted(lines), new FlexnetModel(pools, lines, groups)];
      return [lines, lic.notes, people.map((person) => [lic.checkout(person, 'f'), flexnet.checkout(person, 'f')])];
    });
  const outcome = play(1);
  expect(play(1)).toEqual(outcome);
  expect(play(2)).not.toEqual(outcome);
});
