import { pluralForm } from '@lic/interfaces/internal';
import { useId, useState } from 'preact/hooks';
import type { Endpoint } from '../../api/endpoint.ts';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { useFeatureNames } from '../../page/use-feature-names.ts';
import { Callout, Card } from '../../parts/blocks.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { Picker } from '../../parts/picker.tsx';
import { Message, Name } from '../../parts/texts.tsx';
import { DenialReason } from '../holders/denial-reason.tsx';

/** Stands for the host of a user who has never been seen on one. */
const unknownHost = 'unknown-host';

/** Asks the server in control what `lic explain` asks: it decides a checkout, and takes no seat. */
export function CheckoutTrial({ user, hosts }: { readonly user: string; readonly hosts: readonly string[] }) {
  const id = useId();
  const { try: feature = '' } = route.value.parameters;
  const [typed, setTyped] = useState<{ host?: string; address?: string; project?: string; count?: string }>({});
  const { host = hosts[0] ?? '', address = '', project = '', count = '1' } = typed;
  const isAddressValid = address.trim() === '' || isIpAddress(address.trim());
  const input = (name: keyof typeof typed, value: string) => ({
    value,
    onInput: ({ currentTarget }: { readonly currentTarget: HTMLInputElement }) =>
      setTyped({ ...typed, [name]: currentTarget.value }),
  });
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
        <label class="field">
          <span>On host</span>
          <input type="text" list={id} maxLength={128} placeholder="unknown" {...input('host', host)} />
          <datalist id={id}>
            {hosts.map((one) => (
              <option key={one} value={one} />
            ))}
          </datalist>
        </label>
        <label class="field">
          <span>From address</span>
          <input type="text" maxLength={128} placeholder="last seen" {...input('address', address)} />
        </label>
        <label class="field">
          <span>Project</span>
          <input type="text" maxLength={128} placeholder="none" {...input('project', project)} />
        </label>
        <label class="field">
          <span>Seats</span>
          <input type="number" min={1} {...input('count', count)} />
        </label>
      </div>
      <div class="stack" aria-live="polite">
        {!isAddressValid && <Callout tone="info">Enter an IPv4 or IPv6 address, for example 10.1.2.3.</Callout>}
        {feature !== '' && isAddressValid && (
          <Forecast
            {...{ user, feature }}
            host={host.trim() || undefined}
            address={address.trim() || undefined}
            project={project.trim() || undefined}
            count={Math.max(1, Math.floor(Number(count)))}
          />
        )}
      </div>
    </Card>
  );
}

function isIpAddress(text: string): boolean {
  return /^\d+(\.\d+){3}$/.test(text) ? URL.canParse(`http://${text}`) : URL.canParse(`http://[${text}]`);
}

interface Supposed {
  readonly user: string;
  readonly host: string | undefined;
  readonly address: string | undefined;
  readonly feature: string;
  readonly project: string | undefined;
  readonly count: number;
}

/** The verb `explain` needs a host. Without one, `policyExplain` says where the user was seen, or whether it matters. */
async function askForecast(endpoint: Endpoint, { host, count, ...asker }: Supposed, signal: AbortSignal) {
  const located = host === undefined ? await endpoint.admin({ verb: 'policyExplain', ...asker }, signal) : undefined;
  const assumedHost = host ?? located?.result.seen?.host ?? unknownHost;
  const { message, result } = await endpoint.admin({ verb: 'explain', ...asker, host: assumedHost, count }, signal);
  const onHost = located?.result.dependsOn?.filter(({ property }) => property === 'host') ?? [];
  return { message, result, dependsOn: [...onHost, ...(result.dependsOn ?? [])] };
}

function Forecast(supposed: Supposed) {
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
