import { describe, expect, it } from 'vitest';
import { describeForming } from './api/forming.ts';
import { soleSurvivor } from './next-steps/situation.ts';
import { notice, noticeAt, withServerNotices } from './notices.ts';
import type { Notice, StatusReport } from './values.ts';

type Row = Omit<StatusReport['servers'][number], 'name' | 'rank' | 'addresses'>;

const serversOf = (...rows: readonly Row[]): StatusReport['servers'] =>
  rows.map((row, at) => ({ name: ['ash', 'birch', 'cedar'][at]!, rank: at + 1, addresses: [], ...row }));
const troubled = (state: Row['state'], code: string): Row => ({ state, trouble: 'Reworded.', troubleCause: { code } });
const down: Row = { state: 'unreachable' };

it.each<[Row, string[]]>([
  [{ state: 'standby' }, []],
  [down, ['SERVER_LOST@birch']],
  [troubled('standby', 'DISK_FULL'), ['DISK_FULL@birch']],
  [troubled('standby', 'OTHER'), ['SERVER_TROUBLE@birch']],
])('a server with the row %j has the notices %j', (row, ids) => {
  const servers = serversOf({ state: 'in-control' }, row, { state: 'standby' });
  expect(withServerNotices({ quorum: true, servers }, []).map(({ id }) => id)).toEqual(ids);
});

describe('the recovery of the only server with data', () => {
  const empty: Row = { state: 'learner', lastApplied: 0 };
  const withData: Row = { state: 'isolated', lastApplied: 9 };

  it('is advised if both others run with empty data directories', () => {
    const servers = serversOf(empty, withData, empty);
    expect(soleSurvivor(servers)?.name).toBe('birch');
    expect(withServerNotices({ quorum: false, servers }, [])).toMatchObject([
      { code: 'NO_QUORUM', advice: expect.stringContaining('`lic recover birch`') },
    ]);
  });

  it.each<[string, Row]>([
    ['has not applied its log yet', { state: 'isolated', lastApplied: 0 }],
    ['has received entries', { ...empty, lastApplied: 1 }],
    ["can't read its log", { ...empty, ...troubled('learner', 'OTHER') }],
    ['is down', down],
  ])('is not advised if another server %s', (_, row) => {
    const servers = serversOf(empty, withData, row);
    expect(soleSurvivor(servers)).toBeUndefined();
    expect(JSON.stringify(withServerNotices({ quorum: false, servers }, []))).not.toContain('lic recover birch');
  });
});

describe('a triad that has not formed', () => {
  const waiting = troubled('forming', 'FORMING');
  const formingOf = (servers: StatusReport['servers'], ...others: Notice[]) =>
    describeForming({ quorum: false, servers, noticeDetails: withServerNotices({ quorum: false, servers }, others) });

  it('names the missing server, and shows no notice that the wait explains', () => {
    expect(formingOf(serversOf(waiting, { state: 'forming' }, down))).toEqual({
      text: expect.stringContaining('Waiting for cedar'),
      notices: [],
    });
  });

  it.each<[string, Row]>([
    ['has data', { state: 'isolated' }],
    ['has another trouble', troubled('forming', 'OTHER')],
  ])('is not described as waiting if a server %s', (_, row) => {
    expect(formingOf(serversOf(waiting, row, down))).toBeUndefined();
  });

  it.each<[string, Notice, boolean]>([
    ['another notice', notice('CLOCK_OFF', ''), true],
    [
      'a server that answers wrongly',
      notice('SERVER_LOST', 'The server does not answer.', { cause: { code: 'OTHER' } }),
      true,
    ],
  ])('shows only what starting the servers would not end: %s', (_, one, isShown) => {
    const atCedar = noticeAt('cedar', one);
    expect(formingOf(serversOf(waiting, waiting, down), atCedar)?.notices).toEqual(isShown ? [atCedar] : []);
  });
});
