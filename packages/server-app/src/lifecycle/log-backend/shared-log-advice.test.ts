import { type Notice, notice, type StatusReport } from '@lic/protocol';
import { expect, it } from 'vitest';
import { sharedLogAdvice } from './shared-log-advice.ts';

it('advises only a recovery for a rollback, since stopping all servers would erase the proof', () => {
  const advice = sharedLogAdvice(notice('ROLLED_BACK', ''), { quorum: true, servers: [] });
  expect(advice).toMatch(/^Run `lic recover --rolled-back`/);
});

it.each([notice('OTHER_INSTANCE', ''), { ...notice('LINK_REFUSED', ''), id: 'LINK_REFUSED/OTHER_INSTANCE/birch' }])(
  'advises a choice of the log, and no rejoin, for $id',
  (about) => {
    expect(sharedLogAdvice(about, { quorum: true, servers: [] })).toMatch(/^Decide which of the two shared logs/);
  },
);

type Server = StatusReport['servers'][number];

const isolated = (name: string, code: string) =>
  ({ name, state: 'isolated', trouble: 'Reworded.', troubleCause: { code } }) as Server;
const aboutTriad = notice('NO_QUORUM', '');
const aboutBirch: Notice = { ...notice('SERVER_TROUBLE', ''), server: 'birch' };

// These servers were said to resume automatically, which they never do.
it('advises one recovery and then repairs if the service was replaced', () => {
  const birch = isolated('birch', 'SHARED_LOG_REPLACED');
  const before = { quorum: false, servers: [isolated('ash', 'OTHER'), birch] };
  expect(sharedLogAdvice(aboutTriad, before)).toContain('run `lic recover birch`.');
  expect(sharedLogAdvice(aboutBirch, before)).toContain('run `lic repair birch` once there is a leader.');

  // Birch reports no quorum, since it does not follow the recovered log.
  const after = { quorum: false, servers: [{ name: 'ash', state: 'in-control' } as Server, birch] };
  for (const about of [aboutTriad, aboutBirch])
    expect(sharedLogAdvice(about, after)).toContain('run `lic repair birch`. Otherwise');
});

it.each([
  ['SHARED_LOG_REFUSED', /rejects requests.*credentials/],
  ['OTHER', /running and reachable/],
])('tells a refusal from an outage by the cause %s', (code, advice) => {
  const states = { quorum: false, servers: [isolated('birch', code)] };
  for (const about of [aboutTriad, aboutBirch]) expect(sharedLogAdvice(about, states)).toMatch(advice);
});

it('advises a repair of a fenced server if there is a quorum, and says where else to look', () => {
  const fenced = { name: 'birch', state: 'fenced' } as Server;
  expect(sharedLogAdvice(aboutBirch, { quorum: true, servers: [fenced] })).toContain(
    'run `lic repair birch`. Otherwise, check the log output on birch',
  );
  const replaced = isolated('birch', 'SHARED_LOG_REPLACED');
  expect(sharedLogAdvice(aboutBirch, { quorum: true, servers: [replaced] })).toContain('the original cluster');
});

it('does not blame the service if no server is cut off from it', () => {
  const servers = [{ name: 'birch', state: 'learner' } as Server];
  expect(sharedLogAdvice(aboutBirch, { quorum: true, servers })).toBeUndefined();
});
