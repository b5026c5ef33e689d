import type { Estimate, FeatureUse } from '@lic/protocol/api';
import { sleep } from '@lic/runtime/internal/async';
import { plain } from '@lic/runtime/internal/text';
import { useState } from 'preact/hooks';
import type { Endpoint, Query } from '../../api/endpoint.ts';
import { poolKey } from '../../api/pools.ts';
import { clock } from '../../page/clock.ts';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { Failure } from '../../parts/loaded.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Message } from '../../parts/texts.tsx';
import { countText, numberText } from '../../text/numbers.ts';
import { durationText } from '../../text/times.ts';
import type { Period } from './period.ts';
import { peopleText, unitOf } from './wording.ts';

type Pools = NonNullable<Estimate['pools']>;
type Outcome = Pools[number]['outcomes'][number];

/** The pause between two requests for an estimate that is still being made. */
const pauseMs = 250;

/** Repeats the request until the estimate is done. The server gives up an estimate that nobody asks for any more. */
async function estimate(endpoint: Endpoint, query: Query, signal: AbortSignal, onProgress: (share: number) => void) {
  onProgress(0);
  for (;;) {
    const { progress, pools } = await endpoint.get('usage/estimate', query, signal);
    if (pools !== undefined) return pools;
    onProgress(progress);
    await sleep(clock, pauseMs);
  }
}

/** Who would have waited with fewer and with more seats of a pool. */
export function WhatIf({
  period: { from, to, zone, target },
  pool,
}: {
  readonly period: Period;
  readonly pool: FeatureUse;
}) {
  const { fewer, more } = route.value.parameters;
  const query = { from, to, zone, target, feature: pool.feature };
  const [progress, setProgress] = useState(0);
  const { value, error, isPending } = useAnswer(
    JSON.stringify([query, fewer, more]),
    async (endpoint, signal) => [
      ...(await estimate(endpoint, query, signal, setProgress)),
      ...(fewer || more ? await estimate(endpoint, { ...query, fewer, more }, signal, setProgress) : []),
    ],
    { isLive: false },
  );
  const own = value?.filter((one) => poolKey(one) === poolKey(pool)) ?? [];
  const byChange = new Map(own.flatMap((one) => one.outcomes).map((outcome) => [outcome.change, outcome]));
  const outcomes = [...byChange.values()].sort((a, b) => Math.abs(a.change) - Math.abs(b.change));
  const unit = unitOf(pool);
  const unchanged = byChange.get(0);
  const side = (name: 'fewer' | 'more', rows: readonly Outcome[], max?: number) => (
    <div class="stack">
      <div class="spread">
        <h3>
          With {name} {unit}s
        </h3>
        <CountField name={name} label={`${name} ${unit}s`} max={max} />
      </div>
      {value && (
        <Table
          label={`With ${name}`}
          rows={rows}
          columns={columnsFor(unit, own[0]?.recommended)}
          empty={`There is no estimate with ${name} ${unit}s.`}
        />
      )}
    </div>
  );
  return (
    <Card
      title={`What if there were fewer or more ${unit}s?`}
      note={`Estimates for ${plain(poolKey(pool))}, based on the same requests as the advice`}
      aside={isPending && <progress aria-label="Progress of the estimate" value={progress} />}
    >
      <Failure error={error} />
      <div class="loaded" aria-busy={isPending}>
        {unchanged && <p aria-live="polite">{unchangedText(unchanged, unit)}</p>}
        <div class="halves what-if">
          {side(
            'fewer',
            outcomes.filter(({ change }) => change < 0),
            (pool.licensed ?? 1) - 1,
          )}
          {side(
            'more',
            outcomes.filter(({ change }) => change > 0),
          )}
        </div>
        <ul class="assumptions" aria-label="Assumptions">
          {own[0]?.assumptions.map((text) => (
            <li key={text}>
              <Message text={text} />
            </li>
          ))}
        </ul>
      </div>
    </Card>
  );
}

function unchangedText({ seats, people, waitedMs, denied }: Outcome, unit: string): string {
  const premise = `With the licensed ${countText(seats, unit)}`;
  if (people === 0) return `${premise}, no one would have waited or been denied.`;
  return `${premise}, ${peopleText(people)} would have waited or been denied: ${durationText(waitedMs)} of waiting, and ${countText(denied, 'denial')}.`;
}

function columnsFor(unit: string, recommended: number | undefined): readonly Column<Outcome>[] {
  return [
    {
      title: 'Count',
      cell: ({ change, seats }) => (
        <>
          <b>
            {numberText(Math.abs(change))} {change < 0 ? 'fewer' : 'more'}
          </b>{' '}
          <small>
            · {countText(seats, unit)}
            {seats === recommended && ', as advised'}
          </small>
        </>
      ),
    },
    {
      title: 'People affected',
      hint: 'People who would have waited or been denied',
      kind: 'number',
      cell: ({ people }) => (people === 0 ? 'none' : numberText(people)),
    },
    { title: 'Waiting', hint: 'Total waiting time', kind: 'number', cell: ({ waitedMs }) => durationText(waitedMs) },
    { title: 'Denials', kind: 'number', cell: ({ denied }) => numberText(denied) },
    {
      title: 'Served immediately',
      hint: 'Share of requests that would have been granted without waiting',
      kind: 'number',
      cell: ({ servedPercent }) => `${servedPercent}%`,
    },
  ];
}

interface CountFieldProps {
  /** Its parameter in the URL. */
  readonly name: string;
  readonly label: string;
  readonly max: number | undefined;
}

/** A number that is not valid stays in the field, and is not sent. */
function CountField({ name, label, max }: CountFieldProps) {
  const [typed, setTyped] = useState<string>();
  const type = ({ value, validity }: HTMLInputElement) => {
    setTyped(value);
    if (validity.valid) setParameters({ [name]: value });
  };
  return (
    <label class="row muted">
      Try
      <input
        type="number"
        min={1}
        max={max}
        value={typed ?? route.value.parameters[name] ?? ''}
        onInput={(event) => type(event.currentTarget)}
        onBlur={() => setTyped(undefined)}
      />
      {label}
    </label>
  );
}
