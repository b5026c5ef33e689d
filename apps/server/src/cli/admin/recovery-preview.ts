import { describeOpeningTimes, type OpeningTimes } from '@lic/core/internal/ledger';
import { type StatusReport, troubleCodeOf } from '@lic/protocol';
import type { NextStep } from '@lic/protocol/internal';
import type { VerbResult } from '@lic/protocol/internal/api';
import { pluralForm } from '@lic/runtime/internal/text';
import type { RecoverySurvey } from './recovery-survey.ts';
import { newInstanceAdvice, type SilentServers } from './stay-stopped.ts';

/** What `lic recover` prints without `--yes`. `--json` has all but `heading` and `details`. */
export interface RecoveryPreview {
  readonly heading: string;
  readonly consequences: readonly string[];
  /** `loss`, `licenses` and `opening` as lines. */
  readonly details: readonly string[];
  readonly licenses?: RecoverySurvey['licenses'];
  readonly opening?: OpeningTimes | undefined;
  readonly loss?: VerbResult<'recoveryPreview'>['loss'];
  readonly warning: readonly string[];
  readonly nextSteps?: readonly NextStep[];
}

const wait =
  'New checkouts will be blocked temporarily, because clients may still be using seats that are missing from the log. Checkouts of each feature resume once its longest reclaim timeout has elapsed.';
const borrows =
  'Borrowed seats that are missing from the log will be treated as available until the borrowers register them again with `lic borrow FEATURE --present`.';
const unknownDamage = 'If the data directory is damaged, log entries after the damaged point will be lost.';
const lostSessions = 'Sessions recorded in the lost entries will be closed (reason: recovered).';

/** The preview of `lic recover SERVER`. */
export function previewRecovery(survey: RecoverySurvey): RecoveryPreview {
  const { name, others } = survey;
  const facts = { ...ledgerFacts(survey), ...newInstanceAdvice(silentServersOf(survey)) };
  if (isLogShared(survey) === true)
    return { heading: `${name} would continue from the shared log:`, consequences: sharedConsequences, ...facts };
  if (others?.length === 0)
    return { heading: `${name} would continue from its log:`, consequences: singleConsequences(survey), ...facts };
  return { heading: `${name} would continue alone:`, consequences: triadConsequences(survey), ...facts };
}

/** The preview of `lic recover --rolled-back`, with the survey of the leader if there is one. */
export function previewRollback(leader: RecoverySurvey | undefined): RecoveryPreview {
  const silent = unreachable(leader?.others).join(' and ');
  // All servers stay members, so a silent one need not stay stopped. With a shared log it has no data of its own.
  const mayHaveNewerData = leader !== undefined && silent !== '' && isLogShared(leader) !== true;
  return {
    heading: 'The servers would continue from their older data:',
    consequences: rollbackConsequences,
    ...(leader === undefined ? { details: [] } : ledgerFacts(leader)),
    warning: mayHaveNewerData
      ? [`Warning: no response from ${silent}, which may have newer data.`, '  Hint: start it first.']
      : [],
  };
}

/** What is known about an instance that yields. Both are undefined if none of its servers has answered. */
export interface YieldingFacts {
  readonly leader: RecoverySurvey | undefined;
  readonly report: StatusReport | undefined;
  /** Whether a server of an instance that does not yield has answered too, with a quorum. */
  readonly isGranting: boolean;
}

/** The preview of `lic recover --other-gone`. */
export function previewOtherGone({ leader, report, isGranting }: YieldingFacts): RecoveryPreview {
  const isNeedless = report !== undefined && report.yieldsTo === undefined;
  const other = report?.yieldsTo?.join(' and ') || 'its servers';
  const warning = isGranting
    ? 'Warning: the other instance is still running, and granting seats.'
    : "Warning: the servers can't tell a dead instance from a cut link. If the other instance is still running, seats will be granted twice.";
  return {
    heading: 'The servers would stop waiting for the other instance:',
    consequences: isNeedless
      ? ['These servers are not waiting for another instance, so the confirmation would be rejected.']
      : otherGoneConsequences,
    ...(leader === undefined || isNeedless ? { details: [] } : ledgerFacts(leader)),
    warning: isNeedless
      ? []
      : [warning, `  Hint: first make sure that the other instance is stopped on ${other}, and stays stopped.`],
  };
}

/** The servers that must stay stopped after this recovery. */
export function silentServersOf(survey: RecoverySurvey): SilentServers {
  const { name, others = [], answered } = survey;
  if (isLogShared(survey) === true || hasQuorum(survey)) return { founder: name, silent: [] };
  const silent = unreachable(others);
  // The recovery resyncs the other running servers.
  const leftBehind = others.filter((other) => troubleCodeOf(other) === 'LOG_DAMAGED').map((other) => other.name);
  return { founder: name, silent, leftBehind, running: silent.filter((other) => answered.includes(other)) };
}

function triadConsequences(survey: RecoverySurvey): readonly string[] {
  const { name } = survey;
  const mayBeShared = isLogShared(survey) === undefined;
  return [
    !mayBeShared && hasQuorum(survey) && `${name} has a quorum, so the recovery would be rejected.`,
    "Data held only by the other servers will be lost. Clients may still be using seats that those servers granted. Those clients' sessions will be closed (reason: recovered).",
    wait,
    borrows,
    ...damageConsequences(survey),
    'Any running server whose log is behind or has diverged will save a copy of that log and then be resynced.',
    'Any other server that has data must stay stopped until it rejoins.',
    mayBeShared &&
      "If the servers use a shared log such as etcd, entries lost from that log can't be recovered. In that case, run `lic repair SERVER` for each of the other servers so that they rejoin.",
  ].filter((text) => text !== false);
}

function singleConsequences(survey: RecoverySurvey): readonly string[] {
  const [loss, ...more] = damageConsequences(survey);
  return [...(loss === undefined ? [] : [`${loss} ${lostSessions}`]), ...more, wait, borrows];
}

function damageConsequences({ preview }: RecoverySurvey): readonly string[] {
  const loss = 'whyUnknown' in preview ? undefined : preview.loss;
  if (loss === undefined) return [unknownDamage];
  if (loss === null) return [];
  return [loss.summary, 'The damaged log will first be copied to log-aside-TIME in the data directory.'];
}

const sharedConsequences = [
  "Lost log entries cannot be restored. Clients may still be using seats that were granted in those entries. Those clients' sessions will be closed (reason: recovered).",
  wait,
  borrows,
  'If other servers stay fenced or isolated, run `lic repair SERVER` for each of them so that they rejoin.',
  'If the log was restored into another cluster, keep the old cluster stopped. Otherwise, servers that are still connected to the old cluster could grant seats that are already in use.',
];

const rollbackConsequences = [
  `${wait} Grants that the servers know about are kept.`,
  'Seats borrowed since the copy was made will be treated as available until the borrowers register them again with `lic borrow FEATURE --present`.',
  'The license, policy, administrators, named users and metered units will revert to their state in the restored copy. Reapply any changes made since that copy was taken.',
  'A "recovered" entry will be added to the usage record, and the ROLLED_BACK notice will be cleared.',
];

const otherGoneConsequences = [
  'All servers of this instance keep running, with their grants and data.',
  'Checkouts of each feature resume once its longest reclaim timeout has elapsed, because seats that the other instance granted may still be in use.',
  "The other instance's data is not merged. Its borrowed seats will be treated as available until the borrowers register them again with `lic borrow FEATURE --present`.",
  'A "recovered" entry will be added to the usage record, and all sign-ins will end.',
];

function ledgerFacts(survey: RecoverySurvey): Pick<RecoveryPreview, 'details' | 'licenses' | 'opening' | 'loss'> {
  const { licenses, preview } = survey;
  const opening = 'whyUnknown' in preview ? undefined : preview.opening;
  const loss = 'whyUnknown' in preview ? undefined : preview.loss;
  const details = [...(loss?.lines ?? []), ...licenseLines(survey), ...openingLines(survey)];
  return { details, licenses, opening, ...(loss && { loss }) };
}

function licenseLines({ name, licenses }: RecoverySurvey): readonly string[] {
  if (licenses === undefined) return [];
  return [
    `${pluralForm(licenses.length, 'License')} on ${name}:`,
    ...licenses.map(({ id, issuedAt }) => `  ${id}, issued ${issuedAt.slice(0, 10)}`),
    '  If a newer license with longer leases was lost with the log, its seats can stay in use after checkouts reopen.',
  ];
}

function openingLines({ name, preview }: RecoverySurvey): readonly string[] {
  if ('whyUnknown' in preview)
    return [`The time until checkouts resume can't be estimated, because ${preview.whyUnknown}.`];
  const { opening, unappliedEntries } = preview;
  if (opening === undefined)
    return [
      `The time until checkouts resume can't be estimated, because ${name} has not applied its log yet. After the recovery, run \`lic status\` to see the remaining time.`,
    ];
  const lines = [
    'Time from the recovery until checkouts resume:',
    ...describeOpeningTimes(opening).map((line) => `  ${line}`),
  ];
  if (unappliedEntries === 0) return lines;
  return [
    ...lines,
    `Log entries that ${name} has not applied yet: ${unappliedEntries}. Applying these entries may change the license and the times shown above.`,
  ];
}

/** Undefined if the server has not said. */
function isLogShared({ preview }: RecoverySurvey): boolean | undefined {
  return 'whyUnknown' in preview ? undefined : preview.isLogShared;
}

function hasQuorum({ state }: RecoverySurvey): boolean {
  return state === 'in-control' || state === 'standby';
}

function unreachable(servers: RecoverySurvey['others'] = []): readonly string[] {
  return servers.filter(({ state }) => state === 'unreachable').map(({ name }) => name);
}
