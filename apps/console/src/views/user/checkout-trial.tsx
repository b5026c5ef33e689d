import { pluralForm } from '@lic/runtime/internal/text';
import { useId, useState } from 'preact/hooks';
import type { Endpoint } from '../../api/endpoint.ts';
import { allPools } from '../../page/all-pools.ts';
import { drafts } from '../../page/author.ts';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { useFeatureNames } from '../../page/use-feature-names.ts';
import { Callout, Card } from '../../parts/blocks.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { Picker } from '../../parts/picker.tsx';
import { Message, Name } from '../../parts/texts.tsx';
import { DenialReason } from '../holders/denial-reason.tsx';
import { type FieldLook, type TrialRequest, trialFields, trialProblem, trialRequest } from './trial-request.ts';

/** Stands for the host of a user who has never been seen on one. */
const unknownHost = 'unknown-host';

/** Asks the server in control what `lic explain` asks: it decides a checkout, and takes no seat. */
export function CheckoutTrial({ user, hosts }: { readonly user: string; readonly hosts: readonly string[] }) {
  const { try: feature = '' } = route.value.parameters;
  const { forecasts } = drafts.own.value;
  const typed = forecasts?.[user];
  const [showsAll, setShowsAll] = useState(false);
  const values: Readonly<Record<string, string | undefined>> = { host: hosts[0], ...typed };
  const request = trialRequest(user, feature, values);
  const problem = trialProblem(request);
  const versions = allPools.value.flatMap((pool) => (pool.feature === feature ? pool.version : []));
  const suggestions: Readonly<Record<string, readonly string[]>> = { host: hosts, version: versions };
  return (
    <Card title="Would a checkout succeed now?">
      <div class="fields trial-fields">
        <div class="field">
          <span aria-hidden="true">Feature</span>
          <Picker
            label="Feature to try"
            none="Choose a feature"
            options={useFeatureNames()}
            chosen={feature}
            onChoose={(chosen) => setParameters({ try: chosen })}
          />
        </div>
        {Object.entries(trialFields)
          .filter(([name, { isRare }]) => showsAll || !isRare || Boolean(values[name]))
          .map(([name, look]) => (
            <Field
              key={name}
              look={look}
              value={values[name] ?? ''}
              suggestions={suggestions[name]}
              onType={(value) => drafts.change({ forecasts: { ...forecasts, [user]: { ...typed, [name]: value } } })}
            />
          ))}
        <button type="button" class="quiet" onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? 'Fewer fields' : 'More fields'}
        </button>
      </div>
      <div class="stack" aria-live="polite">
        {problem !== undefined && <Callout tone="info">{problem}</Callout>}
        {feature !== '' && problem === undefined && <Forecast {...request} />}
        {versions.length > 1 && request.version === undefined && (
          <p class="muted">
            <Name text={`This checkout accepts any version (${versions.join(', ')}).`} /> Enter the version that the
            application requests.
          </p>
        )}
      </div>
    </Card>
  );
}

interface FieldProps {
  readonly look: FieldLook;
  readonly value: string;
  readonly suggestions: readonly string[] | undefined;
  readonly onType: (value: string) => void;
}

function Field({ look: { label, placeholder, isNumber }, value, suggestions, onType }: FieldProps) {
  const id = useId();
  return (
    <label class={isNumber ? 'field narrow' : 'field'}>
      <span>{label}</span>
      <input
        {...(isNumber ? { type: 'number', min: 1 } : { type: 'text', list: suggestions && id, maxLength: 128 })}
        value={value}
        placeholder={placeholder}
        onInput={(event) => onType(event.currentTarget.value)}
      />
      {suggestions && (
        <datalist id={id}>
          {suggestions.map((one) => (
            <option key={one} value={one} />
          ))}
        </datalist>
      )}
    </label>
  );
}

/** The verb `explain` needs a host. Without one, `policyExplain` says where the user was seen, or whether it matters. */
async function askForecast(endpoint: Endpoint, request: TrialRequest, signal: AbortSignal) {
  const { host, user, feature, address, display, product, project, via } = request;
  const requester = { user, feature, address, display, product, project, via };
  const located =
    host === undefined ? await endpoint.admin({ verb: 'policyExplain', ...requester }, signal) : undefined;
  const assumedHost = host ?? located?.result.seen?.host ?? unknownHost;
  const { message, result } = await endpoint.admin({ verb: 'explain', ...request, host: assumedHost }, signal);
  const onHost = located?.result.dependsOn?.filter(({ property }) => property === 'host') ?? [];
  return { message, result, dependsOn: [...onHost, ...(result.dependsOn ?? [])] };
}

function Forecast(supposed: TrialRequest) {
  const answer = useAnswer(JSON.stringify(supposed), (endpoint, signal) => askForecast(endpoint, supposed, signal));
  return (
    <Loaded answer={answer}>
      {({ message, result, dependsOn }) => (
        <>
          {dependsOn.length > 0 ? (
            <Callout tone="info">
              <b>It depends on the {dependsOn.map(({ property }) => property).join(' and the ')}.</b> Enter{' '}
              {pluralForm(dependsOn.length, 'it', 'them')} above.
              <ul>
                {dependsOn.map(({ property, line, text }) => (
                  <li key={property}>
                    Policy, line {line}: <Name text={text} />
                  </li>
                ))}
              </ul>
            </Callout>
          ) : (
            <Callout tone={result.granted ? 'good' : 'warning'}>
              <b>{result.granted ? 'Yes.' : 'No.'}</b>{' '}
              {result.granted ? (
                <Message text={message} />
              ) : (
                <DenialReason code={result.code} message={message} rule={result.rule} />
              )}
            </Callout>
          )}
          {result.lines !== undefined && (
            <ul class="trial-rules" aria-label="Rules that apply">
              {result.lines.map((line, at) => (
                <li key={at} class={line.startsWith('    ') ? 'nested' : undefined}>
                  <Name text={line.trim()} />
                </li>
              ))}
            </ul>
          )}
        </>
      )}
    </Loaded>
  );
}
