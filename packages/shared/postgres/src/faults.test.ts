import { expect, it } from 'vitest';
import { faultOf } from './faults.ts';

it.each([
  ['08P01', 'no more connections allowed (max_client_conn)', 'full'],
  ['XX000', '(EMAXCONNSESSION) max clients reached in session mode', 'full'],
  ['XX000', 'MaxClientsInSessionMode', 'full'],
  ['XX000', 'Max client connections reached', 'full'],
  ['XX000', 'Tenant or user not found', 'unavailable'],
])('takes %s with the message "%s" for %s', (code, message, kind) => {
  expect(faultOf(Object.assign(new Error(message), { code })).kind).toBe(kind);
});
