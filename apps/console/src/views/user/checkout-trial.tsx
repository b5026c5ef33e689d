import { useId, useState } from 'preact/hooks';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { useFeatureNames } from '../../page/use-feature-names.ts';
import { Callout, Card } from '../../parts/blocks.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { Picker } from '../../parts/picker.tsx';
import { Message } from '../../parts/texts.tsx';
import { DenialReason } from '../holders/denial-reason.tsx';

/** Stands for the host of a user who has never been seen on one. */
const unknownHost = 'unknown-host';

/** Asks the server in control what `lic explain` asks: it decides a checkout, and takes no seat. */
export function CheckoutTrial({ user, hosts }: { readonly user: string; readonly hosts: readonly string[] }) {
  const id = useId();
  const { try: feature = '' } = route.value.parameters;
  const [typed, setTyped] = useState<{ host?: string; project?: string; count?: string }>({});
  const { host = hosts[0] ?? '', project = '', count = '1' } = typed;
  const input = (name: keyof typeof typed, value: string) => ({
    value,
    onInput: ({ currentTarget }: { readonly currentTarget: HTMLInputElement }) =>
      setTyped({ ...typed, [name]: currentTarget.value }),
  });
  return (
    <Card title="Would this user get a feature now?">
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
          <input type="text" list={id} maxLength={128} placeholder={unknownHost} {...input('host', host)} />
          <datalist id={id}>
            {hosts.map((one) => (
              <option key={one} value={one} />
            ))}
          </datalist>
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
        {feature !== '' && (
          <Forecast
            {...{ user, feature }}
            host={host.trim() || unknownHost}
            project={project.trim() || undefined}
            count={Math.max(1, Math.floor(Number(count)))}
          />
        )}
      </div>
    </Card>
  );
}

interface Supposed {
  readonly user: string;
  readonly host: string;
  readonly feature: string;
  readonly project: string | undefined;
  readonly count: number;
}

function Forecast({ user, host, feature, project, count }: Supposed) {
  const request = { verb: 'explain', user, host, feature, project, count } as const;
  const answer = useAnswer(JSON.stringify(request), (endpoint, signal) => endpoint.admin(request, signal));
  return (
    <Loaded answer={answer}>
      {({ message, result }) => (
        <Callout tone={result.granted ? 'good' : 'warning'}>
          <b>{result.granted ? 'Yes.' : 'No.'}</b>{' '}
          {result.granted ? (
            <Message text={message} />
          ) : (
            <DenialReason code={result.code} message={message} rule={result.rule} />
          )}
        </Callout>
      )}
    </Loaded>
  );
}
