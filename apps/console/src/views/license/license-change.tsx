import { isLicError } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import { type ChangePreview, hasPreview } from '../../api/admin-results.ts';
import { connection } from '../../page/connection.ts';
import type { Task } from '../../page/use-task.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, ActionButton, send } from '../../parts/confirmation.tsx';
import { Failure } from '../../parts/loaded.tsx';
import { Message } from '../../parts/texts.tsx';
import { LicensePreview, lossText } from './license-preview.tsx';

type ChangeRequest = Extract<ControlRequest, { verb: 'licenseAdd' | 'licenseRemove' }>;

/** The dry run of a change of licenses. */
export interface DryRun {
  readonly request: ChangeRequest;
  readonly message: string;
  /** Absent if nothing would change. */
  readonly preview?: ChangePreview;
}

export async function dryRun(request: ChangeRequest): Promise<DryRun> {
  const { message, result } = await connection.admin({ ...request, dryRun: true });
  return { request, message, preview: hasPreview(result) ? result : undefined };
}

/** Shows a dry run, and makes exactly that change once it is confirmed. */
export function LicenseChange({ task }: { readonly task: Task<DryRun> }) {
  const { request, message, preview } = task.value ?? {};
  return (
    <>
      <Failure error={task.error} />
      {message && (
        <Callout tone="info" isAlert>
          <Message text={message} />
        </Callout>
      )}
      {request && preview && (
        <>
          <LicensePreview preview={preview} />
          <div class="row">
            <ActionButton look="primary" action={actionOf(request, preview, task)} />
            <button type="button" onClick={task.reset}>
              Discard
            </button>
          </div>
        </>
      )}
    </>
  );
}

function actionOf(request: ChangeRequest, preview: ChangePreview, task: Task<DryRun>): Action {
  const title = request.verb === 'licenseAdd' ? 'Load the license' : 'Remove the license';
  const loss = lossText(preview);
  return {
    buttonText: title,
    title,
    effect: (
      <Message text={`This changes the licenses on all servers. ${loss ?? 'No feature loses seats at any time.'}`} />
    ),
    isHarmful: loss !== undefined,
    async run() {
      const message = await send({ ...request, changeId: preview.changeId }).catch((error: unknown) => {
        if (isLicError(error) && error.details['reason'] === 'LICENSES_CHANGED') task.run(() => dryRun(request));
        throw error;
      });
      task.reset();
      return message;
    },
  };
}
