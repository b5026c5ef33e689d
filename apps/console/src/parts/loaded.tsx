import { errorMessage } from '@lic/interfaces';
import type { ComponentChildren } from 'preact';
import { connection, isHosted } from '../page/connection.ts';
import type { Answer } from '../page/use-answer.ts';
import { Callout } from './blocks.tsx';
import { Message } from './texts.tsx';

/** Shows an error, if there is one. */
export function Failure({ error }: { readonly error: unknown }) {
  if (error === undefined) return null;
  return (
    <Callout tone="critical" isAlert>
      <Message text={errorMessage(error)} />
    </Callout>
  );
}

interface LoadedProps<Value> {
  readonly answer: Answer<Value>;
  readonly children: (value: Value) => ComponentChildren;
}

/** Shows an answer, or why there is none. The previous answer fades if the new request is slow. */
export function Loaded<Value>({ answer: { value, error, isPending }, children }: LoadedProps<Value>) {
  const awaited = isHosted() ? 'the connection' : 'a server';
  const wait = connection.outage.value === undefined ? 'Loading…' : `Waiting for ${awaited}…`;
  return (
    <div class="loaded" aria-busy={isPending}>
      <Failure error={error} />
      {value === undefined ? isPending && <p class="empty">{wait}</p> : children(value)}
    </div>
  );
}
