import { actionFieldsVersion, isActionFields } from '@lic/core/internal/ledger';
import type { AdminRequest } from '@lic/protocol';
import { actionText } from '@lic/protocol/internal/api';
import { adminActionOf, createMask } from '@lic/usage';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { actionDetails } from './action-details.ts';
import { recordedPartOf } from './actions.ts';

function recordOf(request: AdminRequest) {
  const { about, fields } = actionDetails(actionFieldsVersion, recordedPartOf(request));
  return { n: 1, at: '', kind: 'act', by: 'olga', verb: request.verb, about, text: JSON.stringify(fields) } as const;
}

const grants = Array.from({ length: 100 }, (_, at) => `g${at}`);
const reason = 'x'.repeat(256);

it.each<[string, AdminRequest, string]>([
  ['a long list', { verb: 'revoke', grants, reason: 'gone' }, 'revoked grants g0, g1, g2 and 97 more: "gone"'],
  [
    'a long reason',
    { verb: 'remove', holder: { user: 'ann', host: 'ws1' }, reason },
    `removed ann's seats on ws1: "${reason}"`,
  ],
  [
    'a name that looks like a field',
    { verb: 'name', feature: 'cad', free: 'ann, user: bob' },
    "freed ann, user: bob's named seat of cad",
  ],
  [
    'a flag',
    { verb: 'acknowledge', notice: 'NO_TLS', undo: true },
    'withdrew the acknowledgement of the notice NO_TLS',
  ],
  [
    'a user',
    { verb: 'userAdd', users: [{ name: 'ann', key: 'k' }], replace: true },
    'issued a new personal key to user ann',
  ],
  [
    'a service',
    { verb: 'userAdd', users: [{ name: 'web', key: 'k' }], isService: true },
    'issued a personal key to service web',
  ],
  ['names', { verb: 'userRemove', names: ['ann', 'bo'] }, 'removed personal keys of users ann, bo'],
  ['a switch', { verb: 'userRequire', isRequired: false }, 'switched the requirement of personal keys off'],
])('an action with %s is read back from its record', (_, request, text) => {
  expect(actionText(adminActionOf(recordOf(request))!)).toBe(text);
});

it('masking removes the fields', () => {
  const masked = createMask('secret')(recordOf({ verb: 'adminRemove', name: 'ann' }));
  expect(JSON.stringify(masked)).not.toContain('ann');
});

it.each(['{', '[]', '{"name":{}}'])('the summary is read if the fields were damaged: %s', (text) => {
  const action = adminActionOf({ ...recordOf({ verb: 'adminRemove', name: 'ann' }), text });
  expect(actionText(action!)).toBe('removed the administrator ann');
});

it('there is only the summary while a server may not know fields', () => {
  expect(
    actionDetails(actionFieldsVersion - 1, { verb: 'revoke', grants: ['g1'], reason: 'gone' }, 'a seat'),
  ).toStrictEqual({ about: 'what: "a seat", grants: ["g1"], reason: gone' });
});

it('the ledger takes the fields of any request', () => {
  const request = fc.dictionary(fc.string(), fc.oneof(fc.jsonValue(), fc.constantFrom(grants, `x${'😀'.repeat(200)}`)));
  fc.assert(
    fc.property(request, (one) => isActionFields(actionDetails(actionFieldsVersion, one).fields)),
    { seed: 1, numRuns: 30 },
  );
});
