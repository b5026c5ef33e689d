import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { consensusIn, viewIn } from '../../cluster/replica/server-status.test.fixture.ts';
import { SharedRecoveryVerbs } from './shared-recovery-verbs.ts';

const unused = () => Promise.reject(new Error('A recovery does not need this.'));

it.each([
  ['is merely cut off from the log', 'isolated', false],
  ['shares its identity with another process', 'fenced', true],
] as const)('does not recover a server that %s', async (_why, state, isDuplicated) => {
  const consensus = consensusIn(state);
  const verbs = new SharedRecoveryVerbs({
    runtime: createVirtualWorld({ seed: 1 }).runtime('ash'),
    self: 'ash',
    options: {},
    license: { initial: { hash: '' }, read: unused, checkNamed() {} },
    status: {
      ...{ failure: null, isDuplicated, ending: undefined, waitingFor: null, view: () => viewIn(state) },
      consensus: { ...consensus, status: () => ({ ...consensus.status(), trouble: 'Something is wrong.' }) },
    },
    joined: Promise.resolve(),
    restart() {},
    suspend() {},
    recover: unused,
  });
  const asked = {
    name: 'ash',
    nameOf: String,
    others: unused,
    stalled: () => [],
    supersedeOthers: unused,
    stepsAfterRepair: unused,
  };
  await expect(verbs.recover(asked)).rejects.toMatchObject({ code: 'RECOVER_NOT_POSSIBLE' });
});
