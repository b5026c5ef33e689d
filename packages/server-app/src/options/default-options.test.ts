import { defaultSettings } from '@lic/core/internal';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { completionOf } from './default-options.ts';

it('generates a new admin token each time, even with a seeded runtime', () => {
  const tokenOf = (): unknown => {
    const runtime = createVirtualWorld({ seed: 1 }).runtime('server');
    return Reflect.get(completionOf({ runtime }), 'adminToken');
  };
  expect(tokenOf()).toMatch(/^[\w-]{43}$/);
  expect(tokenOf()).not.toBe(tokenOf());
});

it('leaves a given token alone, which may be a getter', () => {
  expect(completionOf({ adminToken: 'secret' })).not.toHaveProperty('adminToken');
});

it('fills in each setting by itself', () => {
  const { settings } = completionOf({ settings: { leaseMs: 30_000, drift: undefined } });
  expect(settings).toEqual({ ...defaultSettings, leaseMs: 30_000 });
});

it('prints warnings, but no events', () => {
  const print = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => print.mockRestore());
  const logger = completionOf({}).logger.child({ server: 'a' });
  logger.info('listening');
  logger.warn('a peer is down', { peer: 'b' });
  expect(print.mock.calls).toEqual([['lic %s: %s', 'warning', 'a peer is down', { server: 'a', peer: 'b' }]]);
});
