import { expect, it } from 'vitest';
import { isLoopback, isLoopbackUrl } from './loopback.ts';

it('accepts localhost, ::1 and 127.0.0.0/8', () => {
  const hosts = ['localhost', '::1', '127.0.0.1', '127.255.249.199', '127.000.000.001'];
  expect(hosts.filter(isLoopback)).toEqual(hosts);
});

it('refuses other addresses, and names that only look like loopback', () => {
  const addresses = ['', '0.0.0.0', '::', '::10', '::1:1', '128.0.0.1', '10.127.0.1', '::ffff:127.0.0.1', '[::1]'];
  const names = ['127.example', '127.0.0.1.example', '127.0.0.256', 'localhost.example', 'a.localhost', 'localhost\n'];
  expect([...addresses, ...names].filter(isLoopback)).toEqual([]);
});

it('judges a URL by its host', () => {
  const local = ['http://[::1]:1', 'http://[0:0::1]', 'http://LOCALHOST', 'http://127.1'];
  const remote = ['http://localhost@example', 'http://example/127.0.0.1', 'http://[::ffff:127.0.0.1]'];
  expect([...local, ...remote].filter((url) => isLoopbackUrl(new URL(url)))).toEqual(local);
});
