import { lastingYieldVersion } from '@lic/core/internal/ledger';
import type { ConfiguredMember, PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import { notice, type StatusReport } from '@lic/protocol';
import { describe, expect, it, vi } from 'vitest';
import type { LinkFailureReason } from '../../cluster/peers/link-failure.ts';
import type { Offer } from '../../cluster/peers/rival-priority.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import {
  ash,
  birch,
  cedar,
  factsIn,
  failure,
  offerOf,
  outline,
  type Surroundings,
  statusOfAsh,
  timing,
} from './status-of-ash.test.fixture.ts';

/** A meeting with a server of another instance, so many rounds ago. */
type Meeting = readonly [peer: PeerId, offer: Offer, roundsAgo?: number];

interface Scene extends Surroundings {
  readonly isRecovered?: boolean;
  readonly met?: readonly Meeting[];
}

type Case = readonly [what: string, scene: Scene, steps: readonly string[]];

function reportIn({ isRecovered, met = [], ...surroundings }: Scene) {
  const { status, world, fixture, sightings } = statusOfAsh(surroundings);
  if (isRecovered === true) fixture.run({ kind: 'recover' });
  const nowMs = world.runtime('ash').monotonic();
  for (const [peer, offer, roundsAgo = 0] of met)
    sightings.note(
      peer,
      typeof offer === 'string' ? 'other' : offer.instance,
      offer,
      nowMs - roundsAgo * timing.roundMs,
    );
  return status.report(true);
}

const expectSteps = async (_what: string, scene: Scene, steps: readonly string[]) =>
  expect(outline(await reportIn(scene))).toEqual(steps);

const joined = (id: PeerId): ConfiguredMember => ({ id, incarnation: 'first', voter: true });
const absent = (id: PeerId, voter: boolean): ConfiguredMember => ({ id, incarnation: absentIncarnation, voter });
const leader = factsIn('in-control');
const standby = factsIn('standby');
const ashAndBirch = { [ash]: leader, [birch]: standby };
const recoveredAsh: Scene = { isRecovered: true, facts: { [ash]: leader }, consensus: { members: [joined(ash)] } };
const bringBack = (name: string) => [`start ${name} (notJoined)`, `rejoin ${name} ash (notJoined)`];

describe('a silent server', () => {
  const withMembers = (...members: ConfiguredMember[]): Scene => ({ facts: ashAndBirch, consensus: { members } });
  const start = ['start cedar (unreachable)'];

  it.each<Case>([
    ['only has to start if it has joined the instance', { facts: ashAndBirch }, start],
    ['only has to start if it has joined since the recovery', { facts: ashAndBirch, isRecovered: true }, start],
    ['has to rejoin if it has missed the recovery', recoveredAsh, [...bringBack('birch'), ...bringBack('cedar')]],
    [
      'has to rejoin if the triad was formed without it',
      withMembers(joined(ash), joined(birch), absent(cedar, true)),
      bringBack('cedar'),
    ],
    ['only has to start if it is a replacement', withMembers(joined(ash), joined(birch), absent(cedar, false)), start],
    [
      'only has to start if it is new, although another server was absent at the forming',
      withMembers(joined(ash), absent(birch, true)),
      start,
    ],
    ['needs no step while its link is heard', { facts: ashAndBirch, peers: { isHeard: () => true } }, []],
    ['has no steps on a shared log', { facts: ashAndBirch, parts: { logRules: { isLogShared: true } } }, []],
  ])('%s', expectSteps);

  it('only has to start while the log of the reporting server is not open', async () => {
    const view = () => ({ state: 'forming' as const, term: 0, leader: null, trouble: null });
    const parts = { status: { view, onChange() {}, consensus: undefined } };
    expect(outline(await reportIn({ isRecovered: true, facts: { [birch]: factsIn('isolated') }, parts }))).toEqual(
      start,
    );
  });
});

it('an empty server is resynced by the leader of the others, although it knows no voters yet', async () => {
  const facts = { [ash]: factsIn('learner', { lastApplied: 0 }), [birch]: leader, [cedar]: standby };
  expect(outline(await reportIn({ facts, consensus: { members: [] } }))).toEqual(['wait ash (catchingUp)']);
});

describe('after a failed dial to cedar', () => {
  const withBirch = (reason: LinkFailureReason, changes: Partial<ServerFacts>): Scene => ({
    facts: { [ash]: leader, [birch]: factsIn('standby', changes) },
    failures: new Map([[cedar, reason]]),
  });
  const start = ['start cedar (unreachable)'];
  const reconnect = ['reconnect cedar ash (linkFailed)'];

  it.each<Case>([
    ['it has to start if birch does not hear it either', withBirch('refused', { heard: [ash], unlinked: [] }), start],
    ['the link has failed if birch hears it', withBirch('timeout', { heard: [ash, cedar] }), reconnect],
    ['a rejected certificate is a fault', withBirch('certificate', {}), ['reconnect cedar ash (linkFault)']],
    [
      'a failed handshake is no fault if cedar was seen in another instance',
      { ...withBirch('handshake', {}), met: [[cedar, 'none', 60]] },
      bringBack('cedar'),
    ],
  ])('%s', expectSteps);

  it('birch is no witness if the link has failed only after birch was asked', async () => {
    const failures = new Map<PeerId, LinkFailureReason>();
    const { status } = statusOfAsh({ ...withBirch('refused', { heard: [ash, cedar] }), failures });
    const situation = status.situation();
    failures.set(cedar, 'refused');
    expect((await situation)?.servers.map(({ heardBy }) => heardBy)).toEqual([undefined, undefined, undefined]);
  });
});

describe('beside the recovered cedar', () => {
  const recovered = offerOf(3, { recovery: { atMs: 1_000, agoMs: 0 }, members: [3], voters: [3] });
  const keepCedar = ['cedar: rejoin ash cedar (otherInstance)', 'cedar: rejoin birch cedar (otherInstance)'];
  const keepOld = 'ash+birch: rejoin cedar ash (otherInstance)';
  const withBirch = (...met: Meeting[]): Scene => ({ facts: ashAndBirch, met });
  const unlinked = (peer: PeerId, reason: LinkFailureReason) => ({ unlinked: [{ peer, failure: failure(reason) }] });
  const birchWith = (changes: Partial<ServerFacts>): Scene => ({
    facts: { [ash]: leader, [birch]: factsIn('standby', changes) },
    met: [[cedar, recovered]],
  });
  const needsLink = [keepCedar[0]!, 'cedar: reconnect cedar birch (linkFailed)', keepCedar[1]!, keepOld];

  it.each<Case>([
    ['both instances can be kept, the newer first', withBirch([cedar, recovered, 10]), [...keepCedar, keepOld]],
    ['no data is given up while cedar is silent', withBirch([cedar, recovered, 60]), ['start cedar (newerInstance)']],
    [
      'its data remains a choice after it has lost its leader',
      withBirch([cedar, recovered, 60], [cedar, 'none']),
      ['cedar: wait cedar (noLeader)', keepOld],
    ],
    [
      'a lone old server joins it',
      { met: [[cedar, recovered]] },
      ['rejoin ash cedar (otherInstance)', 'start birch (notJoined)', 'rejoin birch cedar (notJoined)'],
    ],
    [
      'a server that it counts as its own only has to start',
      {
        met: [
          [cedar, { ...recovered, members: [2, 3] }],
          [birch, 'none', 60],
        ],
      },
      ['start birch (unreachable)', 'rejoin ash cedar (otherInstance)'],
    ],
    [
      'the old instance is no choice once birch has left it, although its leader has not noticed',
      {
        facts: { [ash]: leader },
        met: [
          [cedar, recovered],
          [birch, 'none'],
        ],
      },
      ['rejoin ash cedar (otherInstance)'],
    ],
    [
      'an earlier meeting does not count for a server that answers',
      withBirch([birch, recovered], [cedar, recovered]),
      [...keepCedar, keepOld],
    ],
    [
      'the choice of its data includes the end of its yielding',
      withBirch([cedar, { ...recovered, isYielding: true }]),
      [...keepCedar, 'cedar: confirmGone cedar (yielding)', keepOld],
    ],
    ["the link comes first if birch can't reach it", birchWith(unlinked(cedar, 'timeout')), needsLink],
    ["the link comes first if it can't reach birch", withBirch([cedar, { ...recovered, cutFrom: [2] }]), needsLink],
    ['a failed handshake is no failed link', birchWith(unlinked(cedar, 'handshake')), [...keepCedar, keepOld]],
  ])('%s', expectSteps);
});

describe('on the recovered ash', () => {
  const old = offerOf(2, { members: [1, 2, 3], voters: [1, 2, 3] });
  const keepAsh = ['ash: rejoin birch ash (otherInstance)', 'ash: rejoin cedar ash (otherInstance)'];
  const choice = [...keepAsh, 'birch+cedar: rejoin ash birch (otherInstance)'];
  const beside = (...met: Meeting[]): Scene => ({ ...recoveredAsh, met });
  const afterRejoinOfBirch = (offer: Offer): Scene => ({
    isRecovered: true,
    facts: ashAndBirch,
    consensus: { members: [joined(ash), joined(birch)] },
    met: [[cedar, offer]],
  });

  it.each<Case>([
    ['two old servers with a leader are a choice', beside([birch, old], [cedar, 'none']), choice],
    [
      'two old servers without a leader are not',
      beside([birch, 'none'], [cedar, 'none']),
      ['rejoin birch ash (otherInstance)', 'rejoin cedar ash (otherInstance)'],
    ],
    [
      'an old leader is no choice once its standby has rejoined',
      afterRejoinOfBirch({ ...old, rank: 3 }),
      ['rejoin cedar ash (otherInstance)'],
    ],
    [
      'a leader that has lost one of two voters is no choice',
      afterRejoinOfBirch(offerOf(3, { members: [2, 3], voters: [2, 3] })),
      ['rejoin cedar ash (otherInstance)'],
    ],
    [
      "a standby is joined if only its leader can't reach ash",
      beside([birch, { ...old, cutFrom: [1] }], [cedar, { ...old, cutFrom: [1] }]),
      [...keepAsh, 'birch+cedar: rejoin ash cedar (otherInstance)'],
    ],
  ])('%s', expectSteps);
});

describe('when the logs differ', () => {
  const against = (state: ServerFacts['state'], ...ids: PeerId[]) =>
    factsIn(state, {
      history: { lastIndex: 9, lastChangeMs: 0, others: ids.map((id) => ({ id, sharedIndex: 2 })), newer: [] },
    });
  const refusing = factsIn('fenced', { stateHash: 'bb', noticeDetails: [notice('NOT_FOLLOWING', '')] });
  const busy = factsIn('in-control', { noticeDetails: [notice('DISK_LOW', '')] });
  const keepQuorum = (kept: string) => [
    `${kept}: acceptTime ash (otherHistory)`,
    `${kept}: repair cedar (otherHistory)`,
    `${kept}: acceptRollback ash (otherHistory)`,
  ];
  const keepCedar = 'cedar: recover cedar (otherHistory)';

  it.each<Case>([
    [
      'two servers with one history keep it without a recovery, also between leaders',
      {
        facts: {
          [ash]: against('isolated', cedar),
          [birch]: against('isolated', cedar),
          [cedar]: against('fenced', ash, birch),
        },
      },
      [keepCedar, ...keepQuorum('ash+birch')],
    ],
    [
      'so does a leader whose standby compares no histories',
      { facts: { [ash]: against('in-control', cedar), [birch]: standby, [cedar]: against('fenced', ash) } },
      [keepCedar, ...keepQuorum('ash')],
    ],
    [
      'a server that rejects its leader stands against the other two',
      { facts: { [ash]: busy, [birch]: standby, [cedar]: refusing } },
      [keepCedar, ...keepQuorum('ash+birch')],
    ],
  ])('%s', expectSteps);

  it('different states are reported only if no other history explains them', async () => {
    const codesBeside = async (facts: ServerFacts) =>
      (await reportIn({ facts: { ...ashAndBirch, [cedar]: facts } })).noticeDetails.map(({ code }) => code);
    expect(await codesBeside(refusing)).not.toContain('STATE_DIFFERS');
    expect(await codesBeside(factsIn('standby', { stateHash: 'bb' }))).toContain('STATE_DIFFERS');
  });
});

describe('the confirmation that the other instance is gone', () => {
  const needed = /^Once the servers of the other instance/;
  const optional = /^Only if a server of the other instance/;
  const confirmations = ({ nextSteps = [] }: StatusReport) =>
    nextSteps.filter(({ why }) => why === 'yielding').map(({ text }) => text);

  it.each<[string, Record<PeerId, 'rejoined' | 'outside'>, RegExp[]]>([
    ['is optional while the rest of its servers can rejoin', { [birch]: 'rejoined', [cedar]: 'outside' }, [optional]],
    ['is not asked for once all have rejoined', { [birch]: 'rejoined' }, []],
    ['is needed if the log has none of them', {}, [needed]],
    ['is needed if one has a link without a rejoin', { [birch]: 'outside' }, [needed]],
    ['is needed if this server is one of them', { [ash]: 'outside' }, [needed]],
    ['is needed if one was replaced', { former: 'outside' }, [needed]],
  ])('%s', async (_, servers, texts) => {
    const { status, fixture } = statusOfAsh({ facts: ashAndBirch, peers: { isHeard: (id) => id === birch } });
    const other = { instance: 'other', leaseExtensionMs: 0, waitMsMin: 0 };
    const rivals = Object.entries(servers).map(([server, is]) => ({
      ...other,
      server,
      hasRejoined: is === 'rejoined',
    }));
    const summary = { ...fixture.ledger.summary(), isYielding: true, rivals };
    vi.spyOn(fixture.ledger, 'summary').mockReturnValue(summary);
    expect(confirmations(await status.report(true))).toEqual(texts.map((text) => expect.stringMatching(text)));
  });

  it.each([
    [lastingYieldVersion - 1, needed],
    [lastingYieldVersion, optional],
  ])('follows the ledger version %i of another instance that yields', async (ledgerVersion, text) => {
    const offer = offerOf(3, { isYielding: true, ledgerVersion, recovery: { atMs: 1, agoMs: 1 } });
    const report = await reportIn({ facts: ashAndBirch, met: [[cedar, offer]] });
    expect(confirmations(report)).toEqual([expect.stringMatching(text)]);
  });
});
