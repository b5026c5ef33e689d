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

/** Each mutant breaks one promise and lists the cases that must detect it. */
export const consensusMutants: readonly Mutant<Breakage>[] = [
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
    noticedBy: [
      'an acknowledged command outlives the one in control',
      'an acknowledged command outlives the loss of all',
    ],
  },
  {
    deed: 'loses an acknowledged entry at a failover',
    broken: () => ({ log: new LossyLog() }),
    noticedBy: ['outlives the one in control'],
  },
  {
    deed: 'forgets which terms there were, as one that forgets its votes',
    broken: () => ({ log: new ForgetfulLog() }),
    noticedBy: ['every term is newer'],
  },
  {
    deed: 'has two in control: the one that was deposed is obeyed',
    broken: () => ({ log: new UnfencedLog() }),
    noticedBy: ['while another took it'],
  },
  {
    deed: 'appends twice what is said twice',
    broken: () => ({ log: new RepeatingLog() }),
    noticedBy: ['has a command once'],
  },
  {
    deed: 'repeats by itself what is in doubt',
    broken: () => ({ log: new EagerLog() }),
    noticedBy: ['is there once after a failover'],
  },
  {
    deed: 'applies out of order',
    broken: () => ({ log: new ReversedLog() }),
    noticedBy: ['in the order of the proposals', 'in rising order'],
  },
  {
    deed: 'never leaves a snapshot',
    broken: () => ({ log: new EndlessLog() }),
    noticedBy: ['a server that lacks much'],
  },
  {
    deed: 'confirms a read barrier by a round that began before',
    broken: engine((inner) => {
      let underWay: Promise<void> | undefined;
      return {
        readBarrier() {
          underWay ??= inner.readBarrier().finally(() => {
            underWay = undefined;
          });
          return underWay;
        },
      };
    }),
    noticedBy: ['is not confirmed by what was said before'],
  },
  {
    deed: 'confirms read barriers without asking',
    broken: engine(() => ({ readBarrier: () => Promise.resolve() })),
    noticedBy: ['a read barrier'],
  },
  {
    deed: 'does not wait for preparations',
    broken: machine((inner) => ({
      prepare: (command) => void Promise.resolve(inner.prepare(command)).catch(() => {}),
    })),
    noticedBy: ['each command after its preparation'],
  },
  {
    deed: 'gains control before it has applied everything',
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
    noticedBy: ['only once everything before it is applied'],
  },
  {
    deed: 'mixes up results',
    broken: engine((inner) => ({
      propose: async (command, options) => ({ ...(await inner.propose(command, options)), result: '1: command 1' }),
    })),
    noticedBy: ["its own command's index and result"],
  },
  {
    deed: 'tells of no entry',
    broken: events(() => ({ onApplied: () => {} })),
    noticedBy: ['is told of entry by entry'],
  },
  {
    deed: 'tells of its first change only',
    broken: events((inner) => {
      let isTold = false;
      return {
        onChange(status) {
          if (!isTold) inner.onChange?.(status);
          isTold = true;
        },
      };
    }),
    noticedBy: ['is told of by onChange'],
  },
  {
    deed: 'does not say that control is about to move',
    broken: events(() => ({ onTransferring: () => {} })),
    noticedBy: ['tells so before'],
  },
  {
    deed: 'says that a command in doubt was not applied',
    broken: engine((inner) => ({
      propose: (command, options) =>
        inner.propose(command, options).catch((error: unknown) => {
          throw isLicError(error, 'UNKNOWN') ? consensusErrors.notInControl(null) : error;
        }),
    })),
    noticedBy: ['it commits and confirms nothing more'],
  },
  {
    deed: 'believes that it is in control until it hears of another',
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
    noticedBy: ['hears nobody, though all hear it'],
  },
  {
    deed: 'does not say who is in control',
    broken: engine((inner) => ({
      propose: (command, options) =>
        inner.propose(command, options).catch((error: unknown) => {
          throw isLicError(error, 'NOT_IN_CONTROL') ? consensusErrors.notInControl(null) : error;
        }),
    })),
    noticedBy: ['names who is'],
  },
  {
    deed: 'cuts off what is too large',
    broken: engine((inner) => ({ propose: (command) => inner.propose(command.subarray(0, commandBytesMax)) })),
    noticedBy: ['for a command that is too large'],
  },
  {
    deed: 'ignores signals',
    broken: engine((inner) => ({ propose: (command) => inner.propose(command) })),
    noticedBy: ['where the caller had given up before'],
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
    deed: 'says that control has moved, and keeps it',
    broken: engine(() => ({ transferControl: () => Promise.resolve() })),
    noticedBy: ['gives it to the server that was named', 'where the other does not take it'],
  },
  {
    deed: 'refuses proposals while control may move',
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
    noticedBy: ['what was held back goes on'],
  },
  {
    deed: 'gives control away for a moment where it is to stay',
    broken: engine((inner) => ({
      async transferControl(to) {
        inner.suspend('it moves');
        inner.suspend(null);
        await inner.transferControl(to);
      },
    })),
    noticedBy: ['is done at once where it is to stay'],
  },
  {
    deed: 'stands although it must not',
    broken: engine(() => ({ setElectable: () => {} })),
    noticedBy: ['takes no control while another can'],
  },
  {
    deed: 'does not stand where nobody else can',
    broken: engine((inner) => ({ setElectable: (on) => inner.suspend(on ? null : 'not electable') })),
    noticedBy: ['takes it where nobody else does'],
  },
  {
    deed: 'goes on while it is suspended',
    broken: engine(() => ({ suspend: () => {} })),
    noticedBy: ['a suspended server'],
  },
  {
    deed: 'passes over what it can not prepare',
    broken: machine((inner) => ({ prepare: (command) => Promise.resolve(inner.prepare(command)).catch(() => {}) })),
    noticedBy: ['stops before it, is fenced'],
  },
  {
    deed: 'takes silent servers for active',
    broken: engine((inner) => ({
      status() {
        const status = inner.status();
        return { ...status, peers: status.peers.map((peer) => ({ ...peer, active: true })) };
      },
    })),
    noticedBy: ['how far each other server is'],
  },
  {
    deed: 'knows of no members but those that it hears',
    broken: engine((inner) => ({
      status() {
        const { members, ...status } = inner.status();
        const heard = status.peers.filter(({ active }) => active).map(({ id }) => id);
        return { ...status, members: members.filter(({ id }) => heard.includes(id)) };
      },
    })),
    noticedBy: ['are all that formed the triad'],
  },
  {
    deed: 'keeps its members whatever it is told',
    broken: engine(() => ({ changeMembers: () => Promise.resolve() })),
    noticedBy: ['change when the one in control says so'],
  },
  {
    deed: 'takes every member for a voter',
    broken: engine((inner) => ({
      changeMembers: (members) => inner.changeMembers(members.map((member) => ({ ...member, voter: true }))),
    })),
    noticedBy: ['take control only if they are voters'],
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
    noticedBy: ['starts where nobody else is there'],
  },
  {
    deed: 'goes on when it is told to stop',
    broken: engine(() => ({ stop: () => Promise.resolve() })),
    noticedBy: ['takes nothing more'],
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
    noticedBy: ['stops as often as it is told', 'stops where it never started'],
  },
  {
    deed: 'lets each server found a triad of its own',
    broken: () => ({ log: new ObligingLog() }),
    noticedBy: ['the same record for ever'],
  },
  {
    deed: 'waits for its service whatever it is told',
    broken: () => ({ join: (join) => (options) => join({ ...options, signal: new AbortController().signal }) }),
    noticedBy: ['gives up when it is told to'],
  },
];
