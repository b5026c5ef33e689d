import { LicError } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { troubleCauseOf } from './trouble-cause.ts';

const systemError = (code: string) => Object.assign(new Error('Failed.'), { code });
const wrapped = (cause: unknown) => new Error('Failed.', { cause });

it.each<[string, string, unknown]>([
  ['a full store', 'DISK_FULL', new LicError('STORE_FULL', 'Failed.')],
  ['an exceeded quota', 'DISK_FULL', systemError('EDQUOT')],
  ['a full disk behind other errors', 'DISK_FULL', wrapped(wrapped(systemError('ENOSPC')))],
  ['a failed disk', 'OTHER', wrapped(systemError('EIO'))],
  ['an error that only speaks of space', 'OTHER', new Error('No space left on device')],
  ['a rejection without an error', 'OTHER', undefined],
])('%s has the cause %s', (_, code, error) => {
  expect(troubleCauseOf(error)).toEqual({ code });
});
