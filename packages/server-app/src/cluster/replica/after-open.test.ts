import { defaultSettings } from '@lic/core/internal';
import { createLedger, encodeCommand, ledgerVersions } from '@lic/core/internal/ledger';
import { errorCode } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { licenseText } from '../../sessions/testing/licenses.ts';
import { afterOpen, openWaitMs } from './after-open.ts';
import type { LeaderView } from './leader-view.ts';

const license = await licenseText({ features: [{ name: 'cad', count: 1 }] });

function newLeader() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const ledger = createLedger({ verifyLicense: () => undefined });
  const log: string[] = [];
  const failures: string[] = [];
  let view: LeaderView = { state: 'in-control', term: 1, leader: 'ash', trouble: null };
  let changed = () => {};
  const propose = afterOpen(
    async (command) => ledger.apply(log.push(command.kind), encodeCommand({ ...command, at: runtime.now() })),
    {
      runtime,
      ledger,
      status: {
        view: () => view,
        onChange(listener) {
          changed = listener;
        },
      },
    },
  );
  return {
    log,
    failures,
    tick: () => void propose({ kind: 'tick' }).catch((error) => failures.push(errorCode(error))),
    open: () =>
      propose({
        kind: 'open',
        license,
        licenseHash: '0'.repeat(64),
        settings: defaultSettings,
        isNew: true,
        ledgerVersion: ledgerVersions.max,
      }),
    change(fields: Partial<LeaderView> = {}) {
      view = { ...view, ...fields };
      changed();
    },
    pass: (forMs: number) => world.run({ forMs }),
  };
}

it('keeps a command behind the first entry, and proposes it when the leader serves', async () => {
  const { log, tick, open, change, pass } = newLeader();
  tick();
  await pass(openWaitMs / 2);
  expect(log).toEqual([]);
  expect((await open()).reply).toEqual({ kind: 'ok' });
  change();
  await pass(1);
  expect(log).toEqual(['open', 'tick']);
});

it('fails a command if the triad does not form in time', async () => {
  const { log, failures, tick, pass } = newLeader();
  tick();
  await pass(openWaitMs + 1);
  expect([log, failures]).toEqual([[], ['NOT_READY']]);
});

it('fails waiting and new commands immediately when the leadership is lost', async () => {
  const { log, failures, tick, change, pass } = newLeader();
  tick();
  change({ state: 'isolated', leader: null });
  tick();
  await pass(1);
  expect([log, failures]).toEqual([[], ['NOT_IN_CONTROL', 'NOT_IN_CONTROL']]);
});
