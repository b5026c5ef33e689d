import { signInsVersion } from '@lic/core/internal/ledger';
import { SerialQueue } from '@lic/runtime/internal/async';
import { expect, it, vi } from 'vitest';
import { adminAdd, adminSignOut, signOut } from './administrator-verbs.ts';
import type { VerbContext } from './verbs.ts';

const ben = { verb: 'adminAdd', name: 'ben', key: 'ed25519:ben' } as const;

function contextAt(ledgerVersion: number, names: readonly string[] = []): VerbContext {
  const ledger = { summary: () => ({ ledgerVersion }), administrators: () => names.map((name) => ({ name })) };
  return {
    ledger,
    adminHooks: {},
    self: 'server',
    administratorChanges: new SerialQueue(),
    commit: vi.fn<VerbContext['commit']>(),
  } as unknown as VerbContext;
}

it.each<[string, (context: VerbContext) => unknown]>([
  ['the role helpdesk', (context) => adminAdd(context, { ...ben, role: 'helpdesk' }, 'ann')],
  ["another person's sign-out", (context) => adminSignOut(context, { verb: 'adminSignOut', name: 'ben' }, 'ann')],
  ["one's own sign-out", (context) => signOut(context, { verb: 'signOut' }, 'ann')],
])('%s reaches the log only once all servers know sign-ins', async (_, run) => {
  const older = contextAt(signInsVersion - 1);
  await expect(run(older)).rejects.toMatchObject({ code: 'LEDGER_VERSION' });
  expect(older.commit).not.toHaveBeenCalled();

  const updated = contextAt(signInsVersion);
  await run(updated);
  expect(updated.commit).toHaveBeenCalledOnce();
});

it('gives the other roles before all servers know sign-ins', async () => {
  const older = contextAt(signInsVersion - 1);
  await adminAdd(older, { ...ben, role: 'viewer' }, 'ann');
  expect(older.commit).toHaveBeenCalledOnce();
});

it('replaces the secret of either of two administrators whose names differ only in case, and adds no third', async () => {
  const context = contextAt(signInsVersion, ['ben', 'Ben']);
  for (const name of ['ben', 'Ben']) await adminAdd(context, { ...ben, name, role: 'viewer' }, 'ann');
  await expect(adminAdd(context, { ...ben, name: 'BEN', role: 'viewer' }, 'server')).rejects.toMatchObject({
    details: { reason: 'NAME_IN_USE' },
  });
  expect(context.commit).toHaveBeenCalledTimes(2);
});

it('lets a hosting service restore the first administrator beside another spelling', async () => {
  const present = contextAt(signInsVersion, ['Admin']);
  const hosted = { ...present, adminHooks: { ...present.adminHooks, keepAdministrators: async () => {} } };
  const request = { ...ben, name: 'admin', role: 'admin' } as const;
  await expect(adminAdd(hosted, request, 'ann')).rejects.toThrow('Admin is already an administrator');
  await adminAdd(hosted, request, 'server');
  expect(hosted.commit).toHaveBeenCalledOnce();
});
