import { type Notice, notice, type StatusReport } from '@lic/protocol';
import { noticeAt, withServerNotices } from '@lic/protocol/internal';
import { afterEach, expect, it, vi } from 'vitest';
import { showStatus } from './status.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

type ServerInReport = StatusReport['servers'][number];

/** The output of `lic status` for these applied indexes. */
const shown = (...applied: readonly number[]): string =>
  shownFor(applied.map((lastApplied): Partial<ServerInReport> => ({ lastApplied })));

function shownFor(servers: readonly Partial<ServerInReport>[], changes: Partial<StatusReport> = {}): string {
  const written: string[] = [];
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    written.push(String(text));
    return true;
  });
  const report: StatusReport = {
    quorum: true,
    stale: false,
    degraded: false,
    inControl: 1,
    term: 7,
    licenseHash: null,
    licenseTime: null,
    open: true,
    stateHash: null,
    hashIndex: null,
    servers: servers.map((server, at) => ({
      rank: at + 1,
      name: `server-${at + 1}`,
      addresses: [],
      state: at === 0 ? 'in-control' : 'standby',
      ...server,
    })),
    pools: [],
    grants: [],
    grantsCut: false,
    sessions: 0,
    notices: [],
    noticeDetails: [],
    ...changes,
  };
  showStatus(report);
  vi.restoreAllMocks();
  return written.join('');
}

it('names the standbys that are still replaying their log', () => {
  const text = shown(1_000_000, 0, 999_900);
  expect(text).toMatch(/^Catching up: server-1 \(rank 1\) is in control/);
  expect(text).toMatch(/server-2 +standby, catching up/);
  expect(text).toMatch(/server-3 +standby {2,}/);
  expect(shown(1_000_000, 999_999, 999_900)).toMatch(/^In sync/);
});

it('says who is connected without TLS while servers are switched to it, and from which web pages', () => {
  const text = shownFor([
    { plain: { clients: 12, servers: ['server-3'] }, origins: [{ origin: 'https://app.example.com', connections: 2 }] },
    { plain: { clients: 0, servers: [] } },
    {},
  ]);
  expect(text).toContain('server-1: connected without TLS: 12 clients and server server-3\n');
  expect(text).toContain('server-1: web pages: https://app.example.com (2)\n');
  expect(text).not.toContain('server-2: ');
  expect(text).not.toContain('server-3: ');
  const nobody = { plain: { clients: 0, servers: [] } };
  expect(shownFor([nobody, nobody, nobody])).not.toContain('TLS');
});

it('says that features have expired instead of "In sync" with free seats', () => {
  const pool = { feature: 'compare', version: '12.0', count: 40, inUse: 0, free: 40, queued: 0 };
  const ended = { ...pool, expiresAt: '2027-01-01T00:00:00.000Z' };
  const licenseTime = '2027-01-01T00:00:00.000Z';
  const text = shownFor([{}], { licenseTime, pools: [ended] });
  expect(text).toMatch(/^All features have expired: new checkouts are not granted/);
  expect(text).toMatch(/compare +12\.0 +40 +0 +0 +0 +2026-12-31 UTC \(expired\)/);
  expect(shownFor([{}], { licenseTime, pools: [ended, pool] })).toMatch(/^In sync/);
});

it('shows no rank for a leader that the current license has replaced', () => {
  expect(shownFor([{}], { inControl: null })).toMatch(
    /^In sync: a server that is being replaced is in control, term 7/,
  );
});

it('says for each address why no server was reached', () => {
  const reasons = ['tcp://10.0.0.1:7411: refused', 'tcp://10.0.0.2:7411: refused'];
  const noticeDetails = reasons.map((text) => notice('OTHER', text));
  const text = shownFor([{ state: 'unreachable' }, { state: 'unreachable' }], { quorum: false, noticeDetails });
  expect(text).toContain(`unknown.\n! ${reasons.join('\n! ')}\n\n`);
});

it('shows reserved seats apart from those that anybody can get', () => {
  const pool = { feature: 'cad', version: '1', count: 5, inUse: 0, free: 5, queued: 0 };
  expect(shownFor([{}], { pools: [pool] })).not.toContain('RESERVED');
  const shownWith = (...names: string[]) => {
    const reservations = names.map((name) => ({ by: 'group', name, count: 1 }));
    return shownFor([{}], { pools: [{ ...pool, reserved: 5, reservations }] });
  };
  const text = shownWith('a', 'b', 'c', 'd', 'e');
  expect(text).toMatch(/IN USE +RESERVED +FREE.*\ncad +1 +5 +0 +5 +0 /);
  expect(text).toContain('cad 1: 1 reserved for group a, 1 for group b, 1 for group c, 2 for others\n');
  expect(shownWith('***')).not.toContain('reserved for');
});

it('shows the checkouts that wait for a limit', () => {
  const pool = { feature: 'cad', version: '1', count: 5, inUse: 2, free: 3, queued: 0, atLimit: 4 };
  expect(shownFor([{}], { pools: [pool] })).toMatch(/WAITING.*\ncad +1 +5 +2 +3 +0 \(\+4 at limit\) /);
});

it('does not show the seats of named users as free', () => {
  const named = { seats: 23, changesLeft: 1, until: '2030-01-02T03:04:00.000Z' };
  const pool = { feature: 'vault', version: '1', count: 25, inUse: 10, free: 15, queued: 0, named };
  expect(shownFor([{}], { pools: [pool] })).toMatch(/IN USE +FREE.*\nvault +1 +25 named +10 +2 +0 /);
});

it('lists an acknowledged notice last, and the failovers of the last week', () => {
  const acknowledged = { at: '2030-01-02T03:04:00.000Z', by: 'olga', note: 'cancelled' };
  const failover = (server: string, daysAgo: number) => {
    const since = new Date(Date.now() - daysAgo * 86_400_000).toISOString();
    return { term: 9 - daysAgo, server, since, reason: 'failover', from: 'a' };
  };
  const text = shownFor([{}], {
    noticeDetails: [{ ...notice('FEATURE_ENDED', 'cad.'), acknowledged }, notice('NO_TLS', 'Plain.')],
    controlChanges: [failover('b', 1), failover('c', 8)],
  });
  expect(text).toMatch(/! Plain\..*i cad\.\n {2}Acknowledged by olga on 2030-01-02 03:04 UTC: cancelled/s);
  expect(text.match(/\w took over, because a was lost/g)).toEqual(['b took over, because a was lost']);
});

/** The lines above the table, if only the first server runs. */
function shownAlone(first: Partial<ServerInReport>, ...notices: readonly Notice[]): string {
  const servers = [first, {}, {}].map(
    (server, at): ServerInReport => ({
      rank: at + 1,
      name: `s${at + 1}`,
      addresses: [],
      state: 'unreachable',
      ...server,
    }),
  );
  const noticeDetails = withServerNotices({ quorum: false, servers }, notices);
  return shownFor(servers, { quorum: false, noticeDetails }).split('\n\n')[0]!;
}
const waiting = {
  state: 'forming',
  trouble: "s2 and s3 can't be reached. All servers must be up to form.",
  troubleCause: { code: 'FORMING' },
} as const;

it('prints one line while a new triad waits for its servers, and the notices that waiting does not end', () => {
  expect(shownAlone(waiting)).toBe('Forming: Waiting for s2 and s3. Start those servers, or check the firewall.');
  const refused = notice('SERVER_LOST', 'The server does not answer. The certificate at tls://s2:7411 is refused.');
  expect(shownAlone(waiting, noticeAt('s2', refused))).toMatch(/^Forming: .*\n! s2: .*certificate/);
});

it.each<Partial<ServerInReport>>([
  { state: 'isolated' },
  { state: 'learner' },
  { state: 'forming', trouble: 'the data directory contains a log, but no record of which triad it belongs to.' },
  { state: 'forming', trouble: "s2 (LICENSE_DIFFERS: no) and s3 can't be reached. All servers must be up to form." },
])('raises the alarm if the only running server has %j', (server) => {
  expect(shownAlone(server)).toMatch(/^No quorum.*NO_QUORUM.*SERVER_LOST/s);
});

it('shows when a borrow expires', () => {
  const seat = { feature: 'compare', version: '12.0', count: 1, user: 'ann', host: 'laptop' };
  const times = { since: '2026-01-11T09:00:00.000Z', until: '2026-01-13T17:30:00.000Z' };
  const text = shownFor([{}], { grants: [{ id: 'b12', state: 'borrowed', ...seat, ...times }] });
  expect(text).toMatch(/^b12 .* borrowed until 2026-01-13 17:30 UTC$/m);
});

it.each<[Partial<StatusReport>, string]>([
  [{ open: true }, ''],
  [{ open: false }, ' Checkouts are not open yet.'],
  [{ open: false, openFeatures: 1 }, ' Checkouts are open for some features, but not yet for all.'],
])('says in the headline whether checkouts are open (%j)', (changes, text) => {
  expect(shownFor([{}], changes).split('\n')[0]).toBe(`In sync: server-1 (rank 1) is in control, term 7.${text}`);
});

it('prints the next steps once, and only if a notice refers to them', () => {
  const nextSteps = ['a', 'b'].map((server) => ({
    action: 'start',
    server,
    why: 'notJoined',
    text: `Start ${server}.`,
  }));
  const lost = ['a', 'b'].map((name) =>
    noticeAt(name, notice('SERVER_LOST', 'Lost.', { advice: 'Start a. Start b.' })),
  );
  const noticeDetails = lost.map((one) => ({ ...one, seeNextSteps: true }));
  expect(shownFor([{}], { nextSteps, noticeDetails }).split('\n').slice(1, 9)).toEqual([
    '! a: Lost.',
    '  See the next steps below. (SERVER_LOST)',
    '! b: Lost.',
    '  See the next steps below. (SERVER_LOST)',
    '',
    'Next steps:',
    '  1. Start a.',
    '  2. Start b.',
  ]);
  expect(shownFor([{}], { nextSteps, noticeDetails: lost })).not.toMatch(/next steps/i);
});
