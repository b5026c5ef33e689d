import { expect, it } from 'vitest';
import { hostOf } from './host-of.ts';

it.each([
  ['tcp://10.1.2.3:50312', '10.1.2.3'],
  ['h2+tls://[2001:db8::1]:443', '2001:db8::1'],
  ['unix:///run/lic.sock', undefined],
  ['unknown', undefined],
])('the host of %s is %s', (remote, host) => {
  expect(hostOf(remote)).toBe(host);
});
