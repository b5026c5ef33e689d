import type { ChangePreview } from '../../api/admin-results.ts';
import { Badge, Callout } from '../../parts/blocks.tsx';
import { Changes } from '../../parts/changes.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Message, Name, Person } from '../../parts/texts.tsx';
import { countText, numberText } from '../../text/numbers.ts';
import { withUploadAdvice } from '../../text/stored-wording.ts';
import { Issues } from '../policy/policy-trial.tsx';

type PoolChange = ChangePreview['pools'][number];

const featureColumn: Column<{ readonly feature: string; readonly version: string }> = {
  title: 'Feature',
  cell: ({ feature, version }) => (
    <>
      <b>
        <Name text={feature} />
      </b>{' '}
      <small>{version}</small>
    </>
  ),
};

const poolColumns: readonly Column<PoolChange>[] = [
  featureColumn,
  { title: 'Seats now', cell: ({ before }) => numberText(before) },
  { title: 'After', cell: ({ after }) => <b>{numberText(after)}</b> },
  { title: 'In use', cell: ({ inUse }) => numberText(inUse) },
  { title: 'Effect', cell: effectOf },
];

/** The most losses that the warning lists. The table of timelines marks the others. */
const namedLossesMax = 5;

const timelineColumns: readonly Column<ChangePreview['timelines'][number]>[] = [
  featureColumn,
  { title: 'Before', kind: 'prose', cell: ({ before }) => <Name text={before} /> },
  {
    title: 'After',
    kind: 'prose',
    cell: ({ after }) => (
      <b>
        <Name text={after} />
      </b>
    ),
  },
  { title: 'Effect', cell: ({ isLoss }) => isLoss && <Badge tone="warning">Fewer seats</Badge> },
];

const holderColumns: readonly Column<ChangePreview['holders'][number]>[] = [
  { title: 'User and host', kind: 'name', cell: ({ user, host }) => <Person user={user} host={host} /> },
  { title: 'Feature', kind: 'name', cell: ({ feature }) => <Name text={feature} /> },
  { title: 'Seats', cell: ({ count }) => numberText(count) },
];

/** The preview of a change of licenses, as `lic license add --dry-run` prints it. */
export function LicensePreview({ preview }: { readonly preview: ChangePreview }) {
  const { pools, holders, timelines, losses, advice, added, replaced, removed } = preview;
  return (
    <>
      {lossText(preview) && (
        <Callout tone="critical">
          <b>
            {preview.lossCount > 0 ? 'This change reduces the number of seats.' : ''} {endingText(preview)}
          </b>
          <ul>
            {losses.slice(0, namedLossesMax).map(({ text }) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
          <Message text={advice.map(withUploadAdvice).join(' ')} />
        </Callout>
      )}
      <LostRules {...preview} />
      <Changes added={added} replaced={replaced} removed={removed} />
      <h3>Seats over time</h3>
      <Table
        label="Seats over time"
        rows={timelines.toSorted((a, b) => Number(b.isLoss ?? false) - Number(a.isLoss ?? false))}
        columns={timelineColumns}
        empty="No seat counts change at any time."
      />
      {preview.timelinesLeftOut !== undefined && (
        <p class="muted">Not listed: {countText(preview.timelinesLeftOut, 'feature')}.</p>
      )}
      <h3>Seats that change today</h3>
      <Table
        label="Changed features"
        rows={pools.toSorted((a, b) => b.over - a.over)}
        columns={poolColumns}
        empty="No seat counts change today."
      />
      {holders.length > 0 && (
        <>
          <h3>Holders of reduced or removed features</h3>
          <Table label="Affected holders" rows={holders} columns={holderColumns} limit={5} empty="" />
          {preview.holdersLeftOut !== undefined && (
            <p class="muted">Not listed: {countText(preview.holdersLeftOut, 'holder')}.</p>
          )}
        </>
      )}
    </>
  );
}

function LostRules({ lostRules = [], lostRuleCount = 0 }: ChangePreview) {
  if (lostRuleCount === 0) return null;
  const title = `${countText(lostRuleCount, 'policy rule')} will no longer have any effect. Update the policy after this change.`;
  return <Issues tone="warning" title={title} issues={lostRules} />;
}

/** Says what a change takes away; undefined if nothing. */
export function lossText(preview: ChangePreview): string | undefined {
  const {
    losses: [first],
    lossCount,
  } = preview;
  const more =
    lossCount > 1 ? `, and ${countText(lossCount - 1, 'more feature loses', 'more features lose')} seats` : '';
  return (
    [first && `After this change, ${first.text}${more}.`, endingText(preview)].filter(Boolean).join(' ') || undefined
  );
}

function endingText({ grantsEnding, added, replaced }: ChangePreview): string {
  const cause = added.length + replaced.length > 0 ? 'license' : 'removal';
  return grantsEnding === 0 ? '' : `This ${cause} will end ${countText(grantsEnding, 'active checkout')}.`;
}

function effectOf({ after, ends, inUse, drops, over, inGrace, replaces }: PoolChange) {
  if (ends) return <Badge tone="critical">{inUse > 0 ? 'Checkouts end' : 'Removed'}</Badge>;
  if (drops)
    return (
      <>
        <Badge tone="critical">Covers fewer features</Badge>{' '}
        <small class="below">Checkouts of {drops.join(', ')} end</small>
      </>
    );
  if (after === 0) return <Badge tone="critical">No checkouts until it starts</Badge>;
  if (over > 0)
    return (
      <>
        <Badge tone="warning">{numberText(over)} over the limit</Badge>{' '}
        <small class="below">Holders keep their seats until they check in</small>
      </>
    );
  if (inGrace) return <Badge tone="warning">Grace period only</Badge>;
  return <span class="muted">{replaces ? `Replaces ${replaces.join(', ')}` : 'No holders affected'}</span>;
}
