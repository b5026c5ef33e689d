import { allSteps } from '@lic/core/internal';
import { type Notice, notice, type StatusReport } from '@lic/protocol';
import { type NextStep, noticeAt, noticeCodes, noticeLine } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { publicReport } from './public-report.ts';

const grant = { id: 'g1', feature: 'compare', count: 2, user: 'ann', host: 'ws-1' };
const reservation = { by: 'user', name: 'zoe', count: 4 };
const reportWith = (fields: object) =>
  ({ servers: [], pools: [], grants: [], notices: [], noticeDetails: [], ...fields }) as unknown as StatusReport;
const publicOf = (report: StatusReport, areNamesPublic: boolean) => allSteps(publicReport(report, areNamesPublic));
const reportOf = (...notices: readonly Notice[]) =>
  publicOf(reportWith({ notices: notices.map(noticeLine), noticeDetails: notices }), true);

it('shows holders and reservations only if names are public, and never sessions', () => {
  const report = reportWith({ pools: [{ reservations: [reservation] }], grants: [{ ...grant, session: 'secret' }] });
  expect(publicOf(report, true)).toEqual({ ...report, grants: [grant] });
  expect(publicOf(report, false)).toMatchObject({
    pools: [{ reservations: [{ ...reservation, name: '***' }] }],
    grants: [{ ...grant, user: '***', host: '***' }],
  });
});

it("shows the code of a server's trouble, but not its values", () => {
  const troubleCause = { code: 'LOG_DAMAGED', values: { file: '/home/ann/log', offset: 40 } };
  const { servers } = publicOf(reportWith({ servers: [{ troubleCause }] }), true);
  expect(servers).toEqual([{ troubleCause: { code: 'LOG_DAMAGED' } }]);
});

it('leaves out every field that is not declared, except numbers and booleans', () => {
  const added = { text: 'ann', list: ['ann'], byUser: { ann: 1 }, seats: 1, isNew: true };
  const kept = { seats: 1, isNew: true };
  expect(publicOf(reportWith({ ...added, servers: [added], grants: [added] }), true)).toEqual(
    reportWith({ ...kept, servers: [kept], grants: [kept] }),
  );
});

it('masks a notice unless its code is public, also one of a newer or the unmatched server', () => {
  const named = { about: 'ann', advice: 'Ask ann.', feature: 'ann' };
  const hidden = noticeAt('primary', notice('WRONG_SECRETS', 'By ann.', named));
  const shown = notice('POOL_FULL', 'It is full.', { about: 'cad', feature: 'cad' });
  const report = reportOf(hidden, { ...hidden, code: 'OF_A_NEWER_SERVER' }, shown);
  expect(report.noticeDetails).toMatchObject([
    { id: 'WRONG_SECRETS@primary', server: 'primary', advice: noticeCodes.WRONG_SECRETS.advice },
    { id: 'OF_A_NEWER_SERVER@primary', severity: 'warning' },
    shown,
  ]);
  const unmatched = publicOf(reportWith({ notices: ['A sentence about ann.'] }), true);
  expect(unmatched.notices).toHaveLength(1);
  expect(JSON.stringify([report, unmatched])).not.toMatch(/\bann\b/);
});

it('shows masked notices of one code once, as acknowledged only if all of them are', () => {
  const [first, second] = ['a', 'b'].map((about) => notice('WRONG_SECRETS', about, { about })) as [Notice, Notice];
  const acknowledged = { at: 'noon', by: 'olga', note: 'Known.' };
  const acknowledgementsOf = (...notices: Notice[]) =>
    reportOf(...notices).noticeDetails.map((one) => one.acknowledged);
  expect(reportOf(first, second).notices).toHaveLength(1);
  expect(acknowledgementsOf({ ...first, acknowledged }, second)).toEqual([undefined]);
  expect(acknowledgementsOf(first, { ...second, acknowledged })).toEqual([undefined]);
  expect(acknowledgementsOf({ ...first, acknowledged }, { ...second, acknowledged })).toEqual([{ at: 'noon' }]);
});

it('shows the next steps whole, and the notices that refer to them', () => {
  const step: Required<NextStep> = {
    action: 'rejoin',
    server: 'ash',
    other: 'cedar',
    why: 'otherInstance',
    keeps: ['cedar'],
    command: 'lic repair ash --join cedar',
    waitMs: 1,
    text: 'On ash, rejoin.',
  };
  const noticeDetails = [{ ...notice('OTHER_INSTANCE', ''), seeNextSteps: true }];
  const report = reportWith({ nextSteps: [step], noticeDetails });
  expect(publicOf(report, false)).toEqual(report);
});
