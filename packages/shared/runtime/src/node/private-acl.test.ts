import { expect, it } from 'vitest';
import { privateGrants } from './private-acl.ts';

const user = 'S-1-5-21-1-2-3-1001';
const service = 'S-1-5-80-1-2-3-4-5';
const owners = [`*${user}:F`, '*S-1-5-18:F', '*S-1-5-32-544:F'];
const administered = 'D:AI(A;ID;FA;;;BA)(A;ID;FA;;;SY)';

it.each([
  ['a new directory in C:\\', `${administered}(A;ID;0x1200a9;;;BU)(A;ID;0x1301bf;;;AU)`, owners],
  ["a department's share", `${administered}(A;ID;FA;;;S-1-5-21-1-2-3-2000)`, owners],
  ['a directory of all services', `${administered}(A;ID;FA;;;S-1-5-80-0)`, owners],
  ['a directory with a conditional entry', `${administered}(XA;ID;FA;;;WD;(Member_of {SID(BU)}))`, owners],
  ['a directory without an ACL', 'D:NO_ACCESS_CONTROL', owners],
  ['a directory whose ACL is unknown', '', owners],
  [
    'an open directory of services',
    `${administered}(A;ID;FR;;;WD)(A;ID;0x1301bf;;;LS)(A;ID;0x1200a9;;;NS)(A;ID;FA;;;${service})`,
    [...owners, '*S-1-5-19:M', '*S-1-5-20:R', `*${service}:F`],
  ],
  ["the user's profile", `${administered}(A;ID;FA;;;${user})`, undefined],
  ["a service's directory", `${administered}(A;ID;FA;;;${service})(D;ID;FA;;;BG)`, undefined],
])('chooses who may use a secret in %s', (_place, sddl, grants) => {
  expect(privateGrants(sddl, user)).toEqual(grants);
});
