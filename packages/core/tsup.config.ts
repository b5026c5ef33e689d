import { preset } from '../../tooling/bundling/tsup.ts';

export default preset({
  entry: [
    'src/index.ts',
    'src/internal.ts',
    'src/ledger/index.ts',
    'src/policy/index.ts',
    'src/crypto/node.ts',
    'src/crypto/web.ts',
    'src/policy/policy-text.ts',
    'src/yaml/parse-yaml.ts',
    // These get chunks of their own, so that a program which bundles one of them can omit the others.
    'src/borrow/borrow-token.ts',
    'src/entitlement/check-coverage.ts',
    'src/entitlement/entitlements.ts',
    'src/license/verify-license-set.ts',
    'src/ledger/contract/admin-roles.ts',
    'src/ledger/contract/denial-codes.ts',
    'src/ledger/contract/denial-wording.ts',
    'src/ledger/contract/end-reasons.ts',
    'src/ledger/contract/limits.ts',
  ],
  platform: 'neutral',
});
