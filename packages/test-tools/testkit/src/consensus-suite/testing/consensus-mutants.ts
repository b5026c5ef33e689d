import { commandBytesMax, consensusErrors, isLicError } from '@lic/interfaces';
import type { Mutant } from '../../suite/mutants.ts';
import { type Breakage, engine, events, machine } from './broken-engine.ts';
import {
  EagerLog,
  EndlessLog,
  ForgetfulLog,
  LossyLog,
  ObligingLog,
  RepeatingLog,
  ReversedLog,
  UnfencedLog,
} from './broken-logs.ts';
import { failureMutants } from './failure-mutants.ts';
import { resourceMutants } from './resource-mutants.ts';
import { safetyMutants } from './safety-mutants.ts';

/** Each mutant breaks one promise and lists the cases that must detect it. */
export const consensusMutants: readonly Mutant<Breakage>[] = [
  ...safetyMutants,
  ...failureMutants,
  ...resourceMutants,
  {
    deed: 'answers before anything is durable',
    broken: engine((inner) => ({
      propose(command) {
        // The command is proposed only after the next round.
        void inner
          .readBarrier()
          .then(() => inner.propose(command))
          .catch(() => {});
        return Promise.resolve({ index: 1, result: '' });
      },
    })),
    noticedBy: ['survives if the leader is killed', 'survives the loss of all'],
  },
  {
    deed: 'loses an acknowledged entry at a failover',
    broken: () => ({ log: new LossyLog() }),
    noticedBy: ['survives if the leader is killed'],
  },
  {
    deed: 'forgets earlier terms, like a server that forgets its votes',
    broken: () => ({ log: new ForgetfulLog() }),
    noticedBy: ['belongs to one server per'],
  },
  {
    deed: 'accepts the writes of a deposed leader',
    broken: () => ({ log: new UnfencedLog() }),
    noticedBy: ['is useless to a server'],
  },
  {
    deed: 'appends a resent entry twice',
    broken: () => ({ log: new RepeatingLog() }),
    noticedBy: ['has a command once'],
  },
  {
    deed: 'repeats a command whose outcome is unknown',
    broken: () => ({ log: new EagerLog() }),
    noticedBy: ['is applied once after a failover'],
  },
  {
    deed: 'applies out of order',
    broken: () => ({ log: new ReversedLog() }),
    noticedBy: ['in the order of the proposals', 'in rising order'],
  },
  {
    deed: 'never takes a snapshot',
    broken: () => ({ log: new EndlessLog() }),
    noticedBy: ['a server that is far behind'],
  },
  {
    deed: 'confirms a read barrier by a round that began before',
    broken: engine((inner) => {
      let pending: Promise<void> | undefined;
      return {
        readBarrier() {
          pending ??= inner.readBarrier().finally(() => {
            pending = undefined;
          });
          return pending;
        },
      };
    }),
    noticedBy: ['is not confirmed by responses'],
  },
  {
    deed: 'confirms read barriers without asking',
    broken: engine(() => ({ readBarrier: () => Promise.resolve() })),
    noticedBy: [
      'a read barrier resolves',
      'a read barrier is not',
      'a read barrier does not',
      'paused before an answer',
      'it commits and confirms nothing more',
    ],
  },
  {
    deed: 'does not wait for preparations',
    broken: machine((inner) => ({
      prepare: (command) => void Promise.resolve(inner.prepare(command)).catch(() => {}),
    })),
    noticedBy: ['each command after its preparation'],
  },
  {
    deed: 'reports leadership before it has applied everything',
    broken: machine((inner) => {
      let before = Promise.resolve();
      return {
        prepare: () => {},
        apply(index, command) {
          before = before.then(() => inner.prepare(command)).then(() => void inner.apply(index, command));
          return '';
        },
      };
    }),
    noticedBy: ['is reported only once all'],
  },
  {
    deed: 'mixes up results',
    broken: engine((inner) => ({
      propose: async (command, options) => ({ ...(await inner.propose(command, options)), result: '1: command 1' }),
    })),
    noticedBy: ["its own command's index and result"],
  },
  {
    deed: 'reports no entry',
    broken: events(() => ({ onApplied: () => {} })),
    noticedBy: ['is reported entry by entry'],
  },
  {
    deed: 'reports only its first change',
    broken: events((inner) => {
      let isTold = false;
      return {
        onChange(status) {
          if (!isTold) inner.onChange?.(status);
          isTold = true;
        },
      };
    }),
    noticedBy: ['is reported by onChange at every'],
  },
  {
    deed: 'does not announce a leadership transfer',
    broken: events(() => ({ onTransferring: () => {} })),
    noticedBy: ['makes the named server the leader'],
  },
  {
    deed: 'says that a command in doubt was not applied',
    broken: engine((inner) => ({
      propose: (command, options) =>
        inner.propose(command, options).catch((error: unknown) => {
          throw isLicError(error, 'UNKNOWN') ? consensusErrors.notInControl(null) : error;
        }),
    })),
    noticedBy: ['is given up by a server'],
  },
  {
    deed: 'stays leader until it learns of another leader',
    broken: engine((inner) => {
      let last = inner.status();
      return {
        status() {
          const status = inner.status();
          if (status.state !== 'isolated') last = status;
          return last;
        },
      };
    }),
    noticedBy: ['is given up by a server'],
  },
  {
    deed: 'does not name the leader',
    broken: engine((inner) => ({
      propose: (command, options) =>
        inner.propose(command, options).catch((error: unknown) => {
          throw isLicError(error, 'NOT_IN_CONTROL') ? consensusErrors.notInControl(null) : error;
        }),
    })),
    noticedBy: ['is NOT_IN_CONTROL at a follower'],
  },
  {
    deed: 'truncates a command that is too large',
    broken: engine((inner) => ({ propose: (command) => inner.propose(command.subarray(0, commandBytesMax)) })),
    noticedBy: ['for a command that is too large'],
  },
  {
    deed: 'ignores signals',
    broken: engine((inner) => ({ propose: (command) => inner.propose(command) })),
    noticedBy: ['is REJECTED if the caller'],
  },
  {
    deed: 'is never busy',
    broken: engine((inner) => ({
      async propose(command, options) {
        for (;;) {
          try {
            return await inner.propose(command, options);
          } catch (error) {
            if (!isLicError(error, 'BUSY')) throw error;
            await inner.readBarrier();
          }
        }
      },
    })),
    noticedBy: ['is BUSY'],
  },
  {
    deed: 'reports a leadership transfer, but stays leader',
    broken: engine(() => ({ transferControl: () => Promise.resolve() })),
    noticedBy: ['makes the named server the leader', 'fails with TRANSFER_FAILED if the target'],
  },
  {
    deed: 'refuses proposals during a leadership transfer',
    broken: engine((inner) => {
      let isMoving = false;
      return {
        transferControl(to) {
          isMoving = true;
          return inner.transferControl(to).finally(() => {
            isMoving = false;
          });
        },
        propose: (command) => (isMoving ? Promise.reject(consensusErrors.notInControl(null)) : inner.propose(command)),
      };
    }),
    noticedBy: ['fails with TRANSFER_FAILED if the target'],
  },
  {
    deed: 'steps down for a moment in a transfer to itself',
    broken: engine((inner) => ({
      async transferControl(to) {
        inner.suspend('it moves');
        inner.suspend(null);
        await inner.transferControl(to);
      },
    })),
    noticedBy: ['to the leader itself succeeds'],
  },
  {
    deed: 'campaigns although it is not electable',
    broken: engine(() => ({ setElectable: () => {} })),
    noticedBy: ['campaigns only if no other'],
  },
  {
    deed: 'does not campaign when no other server can',
    broken: engine((inner) => ({ setElectable: (on) => inner.suspend(on ? null : 'not electable') })),
    noticedBy: ['campaigns only if no other'],
  },
  {
    deed: 'continues while it is suspended',
    broken: engine(() => ({ suspend: () => {} })),
    noticedBy: ['a suspended server'],
  },
  {
    deed: 'skips a command that it can not prepare',
    broken: machine((inner) => ({ prepare: (command) => Promise.resolve(inner.prepare(command)).catch(() => {}) })),
    noticedBy: ['stops before that command, is fenced'],
  },
  {
    deed: 'reports unresponsive servers as active',
    broken: engine((inner) => ({
      status() {
        const status = inner.status();
        return { ...status, peers: status.peers.map((peer) => ({ ...peer, active: true })) };
      },
    })),
    noticedBy: ['shows in every status: the leader'],
  },
  {
    deed: 'knows only the members that respond',
    broken: engine((inner) => ({
      status() {
        const { members, ...status } = inner.status();
        const heard = status.peers.filter(({ active }) => active).map(({ id }) => id);
        return { ...status, members: members.filter(({ id }) => heard.includes(id)) };
      },
    })),
    noticedBy: ['are the servers that formed'],
  },
  {
    deed: 'keeps its members whatever it is told',
    broken: engine(() => ({ changeMembers: () => Promise.resolve() })),
    noticedBy: ['are changed by the leader'],
  },
  {
    deed: 'treats every member as a voter',
    broken: engine((inner) => ({
      changeMembers: (members) => inner.changeMembers(members.map((member) => ({ ...member, voter: true }))),
    })),
    noticedBy: ['become leader only if they'],
  },
  {
    deed: 'waits for others before it starts',
    broken: engine((inner) => ({
      async start(one) {
        await inner.start(one);
        await new Promise<void>((resolve) =>
          inner.on({ onChange: ({ leader }) => (leader === null ? undefined : resolve()) }),
        );
      },
    })),
    noticedBy: ['starts while no other server'],
  },
  {
    deed: 'continues after stop',
    broken: engine(() => ({ stop: () => Promise.resolve() })),
    noticedBy: ['can be stopped repeatedly, fails'],
  },
  {
    deed: 'can be stopped only while it runs',
    broken: engine((inner) => {
      let isRunning = false;
      return {
        start(one) {
          isRunning = true;
          return inner.start(one);
        },
        stop() {
          if (!isRunning) return Promise.reject(new Error('it does not run'));
          isRunning = false;
          return inner.stop();
        },
      };
    }),
    noticedBy: ['can be stopped repeatedly, fails', 'can be stopped without a start'],
  },
  {
    deed: 'lets each server found a triad of its own',
    broken: () => ({ log: new ObligingLog() }),
    noticedBy: ['the same record for ever'],
  },
  {
    deed: 'ignores an abort while it waits for its service',
    broken: () => ({ join: (join) => (options) => join({ ...options, signal: new AbortController().signal }) }),
    noticedBy: ['waits for a service that does'],
  },
];
