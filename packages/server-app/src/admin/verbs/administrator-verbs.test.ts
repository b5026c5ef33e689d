import { signInsVersion } from '@lic/core/internal';
import { expect, it, vi } from 'vitest';
import { adminAdd, adminSignOut, signOut } from './administrator-verbs.ts';
import type { VerbContext } from './verbs.ts';

const ben = { verb: 'adminAdd', name: 'ben', key: 'ed25519:ben' } as const;

function contextAt(ledgerVersion: number): VerbContext {
  const ledger = { summary: () => ({ ledgerVersion }), administrators: () => [] };
  return { ledger, adminHooks: {}, commit: vi.fn<VerbContext['commit']>() } as unknown as VerbContext;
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
