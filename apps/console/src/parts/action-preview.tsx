import { errorMessage, isLicError } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import { useLayoutEffect } from 'preact/hooks';
import { isOutcomeUnknown } from '../api/admin-results.ts';
import { connection } from '../page/connection.ts';
import { type Answer, useAnswer } from '../page/use-answer.ts';
import { Callout } from './blocks.tsx';
import { Message } from './texts.tsx';

type Verb = ControlRequest['verb'];
type PreviewableVerb = {
  [Name in Verb]: 'dryRun' extends keyof Extract<ControlRequest, { verb: Name }> ? Name : never;
}[Verb];

/** The requests that take `dryRun`. */
export type PreviewableRequest = Extract<ControlRequest, { verb: PreviewableVerb }>;

/** Asks the leader what a request would do. Rejects as the request itself would. */
export async function previewOf(request: PreviewableRequest): Promise<string> {
  return (await connection.admin({ ...request, dryRun: true })).message;
}

interface PreviewProps {
  /** Changes whenever the form describes another request. */
  readonly formKey: string;
  readonly ask: () => Promise<string>;
  /** Called with the `formKey` whose outcome is shown. */
  readonly onShown: (formKey: string) => void;
  /** The action itself has failed, and its error is shown already. */
  readonly hidesRefusal: boolean;
}

/** Runs a dialog's dry run, and shows its outcome. That of an earlier input is never shown. */
export function ActionPreview({ formKey, ask, onShown, hidesRefusal }: PreviewProps) {
  const answer = useAnswer(formKey, ask, { isLive: false });
  useLayoutEffect(() => {
    if (!answer.isPending) onShown(formKey);
  }, [answer.isPending, formKey, onShown]);
  return (
    <div id="dialog-preview" aria-live="polite" aria-busy={answer.isPending}>
      {!(hidesRefusal && answer.error !== undefined) && <Outcome {...answer} />}
    </div>
  );
}

function Outcome({ value, error, isPending }: Answer<string>) {
  if (isPending) return <p class="muted">Checking…</p>;
  if (error !== undefined)
    return (
      <Callout tone="warning">
        <Message text={failureText(error)} />
      </Callout>
    );
  return (
    <p>
      <Message text={value ?? ''} />
    </p>
  );
}

function failureText(error: unknown): string {
  if (isFromOlderServer(error)) return "A server runs an older version, which can't preview this action.";
  const verdict = isOutcomeUnknown(error) ? 'No preview is available.' : 'The dry run was refused.';
  return `${verdict} ${errorMessage(error)}`;
}

/** An older server refuses a request with a field that it does not know, whether a standby or the page has sent it. */
function isFromOlderServer(error: unknown): boolean {
  if (isLicError(error, 'BAD_MESSAGE')) return error.message.includes('unknown key "dryRun"');
  return isLicError(error) && error.details['reason'] === 'UNKNOWN_COMMAND';
}
