import type { ActionFields, AdminRole, InstallCommand } from '@lic/core';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { actionDetails, featureExpiryNotices, noticeCause } from '@lic/server-app/internal';
import { localMs, weekdayOf } from './calendar.ts';
import { vaultOwners } from './demands.ts';
import { demoPolicy } from './policy.ts';
import { personNamed, plainJob, type Stage } from './work.ts';

/** Licenses as fields of a command. */
export type LicenseFields = Pick<InstallCommand, 'license' | 'others' | 'licenseHash'>;

/** The public keys of those who administer the site. */
export interface AdministratorKeys {
  /** The primary's identity key, which stands for its `admin.token`. */
  readonly primary: string;
  readonly olga: string;
  readonly rolf: string;
}

export const purchaseDaysAgo = 15;
const reorganizationDaysAgo = 21;

/** Schedules what the administrators do: the set-up, a reorganization, a purchase, a revocation, acknowledgements. */
export function scheduleAdministration(stage: Stage, keys: AdministratorKeys, purchased: LicenseFields): void {
  const { triad, people, nowMs } = stage;
  const act = (by: keyof AdministratorKeys, verb: string, fields: ActionFields, subject?: string): void => {
    const details = actionDetails(triad.ledger.summary().ledgerVersion, fields, subject);
    triad.apply({ kind: 'act', by: keys[by], role: by === 'rolf' ? 'operator' : 'admin', verb, ...details });
  };
  const addAdministrator = (name: 'olga' | 'rolf', role: AdminRole): void => {
    act('primary', 'adminAdd', { name, role });
    triad.apply({ kind: 'admin', name, right: { key: keys[name], role } });
  };
  const applyPolicy = (text: string, what: string): void => {
    act('olga', 'policyApply', {}, what);
    triad.apply({ kind: 'policy', text, document: parsePolicy(text) });
  };

  addAdministrator('olga', 'admin');
  addAdministrator('rolf', 'operator');
  applyPolicy(demoPolicy(people, 'before'), 'the first policy');
  for (const { user } of vaultOwners(people)) triad.apply({ kind: 'name', feature: 'vault', user });
  triad.at(localMs(nowMs, reorganizationDaysAgo, 8.25), () =>
    applyPolicy(demoPolicy(people, 'after'), 'the policy of the reorganization'),
  );
  triad.at(localMs(nowMs, purchaseDaysAgo, 7.5), () => {
    act('olga', 'licenseAdd', {}, 'license DEMO-0057');
    triad.apply({ kind: 'install', ...purchased });
  });
  triad.at(localMs(nowMs, 3, 6), () =>
    triad.checkout(plainJob(personNamed(people, 'farid'), 'solver'), (grant) => {
      triad.at(triad.nowMs + 9.2 * hourMs, () => {
        const reason = 'Left open since the morning';
        act('rolf', 'revoke', { grants: [grant.id], reason }, "farid's seat of solver");
        triad.apply({ kind: 'revoke', grants: [grant.id], reason });
        triad.checkin(grant);
      });
    }),
  );
  // The site knows of its expiries, so the demo opens without an alarm.
  triad.at(nowMs - hourMs, () => {
    const note = 'The renewal is ordered';
    for (const notice of featureExpiryNotices(triad.ledger.license(), nowMs)) {
      act('olga', 'acknowledge', { notice: notice.code, note });
      triad.apply({ kind: 'notice', id: notice.id, acknowledged: { cause: noticeCause(notice), by: keys.olga, note } });
    }
  });
}

/** Schedules the denials, borrows and the dead client that a help desk is asked about. */
export function scheduleCases({ triad, people, demands, random, nowMs }: Stage): void {
  const jobOf = (user: string, feature: string) => plainJob(personNamed(people, user), feature);
  const attempt = (atMs: number, user: string, feature: string): void =>
    triad.at(atMs, () => triad.checkout(jobOf(user, feature), (grant) => triad.checkin(grant)));

  for (let daysAgo = 1; daysAgo < 15; daysAgo++) {
    const [morningMs, weekday] = [localMs(nowMs, daysAgo, 10.25), weekdayOf(nowMs, daysAgo)];
    // A contractor who comes in on Tuesdays.
    if (weekday === 2) for (const minutes of [0, 3, 41]) attempt(morningMs + minutes * minuteMs, 'ivo', 'solver');
    // All seats of `crash` are reserved for another group.
    if (weekday === 4) attempt(morningMs + hourMs, 'dev', 'crash');
    // All seats of `vault` have owners.
    if (weekday >= 1 && weekday <= 5) attempt(morningMs - hourMs, ['zoe', 'aldo', 'bea'][weekday % 3]!, 'vault');
  }

  const cad = demands.findLast(({ feature }) => feature === 'cad')!;
  const borrow = (job: ReturnType<typeof jobOf>, daysAgo: number, days: number): void =>
    triad.at(localMs(nowMs, daysAgo, 6 + random.float()), () =>
      triad.borrow({ ...job, host: `${job.user}-laptop` }, triad.nowMs + days * dayMs),
    );
  borrow(jobOf('tara', 'compare'), 2, 7);
  borrow(jobOf('yuki', 'compare'), 1, 6);
  for (let trips = Math.floor(cad.holders / 3); trips > 0; trips--) {
    const job = { ...plainJob(random.pick(cad.users), 'cad'), version: '12.0' };
    borrow(job, random.between(1, 28), random.between(3, 12));
  }

  // No client continues this session. The long lease of `cores` keeps its seats taken.
  const dead = { ...jobOf('emil', 'cores'), count: 16, waitMs: dayMs };
  triad.at(nowMs - 3 * hourMs, () => triad.checkout(dead, () => {}));
}
