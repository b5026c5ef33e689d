import fc from 'fast-check';
import { expect, it } from 'vitest';
import { declaredVerbs, roleFor } from '../admin-verbs.ts';
import { actionText, describeActions } from './action-text.ts';

const recorded = declaredVerbs.map(({ shape }) => shape.verb.value).filter((verb) => roleFor(verb) !== 'viewer');

it('has a sentence for every verb that is recorded, also if the record is masked', () => {
  const texts = recorded.map((verb) => actionText({ verb, about: '' }));
  expect(texts.filter((text) => /^ran |undefined/.test(text))).toEqual([]);
});

it.each([
  [
    'revoke',
    `what: "ann's seat of cad", grants: ["g7"], reason: revoked by an administrator`,
    "revoked ann's seat of cad",
  ],
  [
    'revoke',
    'what: "a, reason: \\"b\\"", grants: ["g7"], reason: c, grants: d',
    'revoked a, reason: "b": "c, grants: d"',
  ],
  ['revoke', 'grants: ["g56793"], reason: release', 'revoked grant g56793: "release"'],
  ['revoke', 'grants: ["g1","g2","g3","g4","g', 'revoked grants g1, g2, g3 and many more'],
  ['remove', 'holder: {"user":"ann","host":"ws1"}, reason: gone', `removed ann's seats on ws1: "gone"`],
  ['remove', 'holder: {"host":"ws1"}, reason: removed by an administrator', 'removed the seats of the host ws1'],
  ['name', 'feature: cad, free: ann, user: bob', "assigned ann's named seat of cad to bob"],
  ['name', 'feature: cad, version: 2, free: ann', "freed ann's named seat of cad 2"],
  ['licenseRemove', 'ids: ["A-1","A-2"], yes: true', 'removed licenses A-1, A-2'],
  ['licenseAdd', 'what: "license A-3", yes: true', 'added license A-3'],
  ['adminAdd', 'name: ann, role: operator', 'gave ann the role operator'],
  ['acknowledge', 'notice: NO_TLS, undo: true', 'withdrew the acknowledgement of the notice NO_TLS'],
  ['recover', 'server: b', 'requested that server b continues alone'],
  ['toString', 'of: a later release', 'ran "toString" (of: a later release)'],
])('words %s with %s', (verb, about, text) => {
  expect(actionText({ verb, about })).toBe(text);
});

it('says that an action was refused, in place of the record of the refusal', () => {
  const actions = [
    { n: 4, verb: 'policyApply', about: '' },
    { n: 5, verb: 'policyApply', about: '' },
    { n: 7, verb: 'refused', about: 'n: 5, code: POLICY_CHANGED' },
  ];
  expect([...describeActions(actions)].map(({ text }) => text)).toEqual([
    'applied a policy',
    'tried to apply a policy (refused: POLICY_CHANGED)',
  ]);
});

it('reads any text without throwing', () => {
  const part = fc.constantFrom('what: ', 'grants: ', 'holder: ', ', ', '"', '\\', '\\u12', '[', ']', 'a', '\n');
  const about = fc.array(part, { maxLength: 12 }).map((parts) => parts.join(''));
  const hasText = (verb: string, text: string) => actionText({ verb, about: text }) !== '';
  fc.assert(fc.property(fc.constantFrom('revoke', 'remove'), about, hasText), { seed: 1, numRuns: 500 });
});
