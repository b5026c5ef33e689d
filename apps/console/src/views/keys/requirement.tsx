import { hasRole } from '../../page/connection.ts';
import { previewOf } from '../../parts/action-preview.tsx';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, ActionButton, send } from '../../parts/confirmation.tsx';
import { keyActions } from './key-requests.tsx';

export const licenseKeyWarning =
  'Anyone who knows the license key can still check out seats under any name, including people who have left.';

/** Whether the license key takes seats, and the button that changes it. */
export function Requirement({ isRequired }: { readonly isRequired: boolean }) {
  return (
    <div class="requirement">
      <Callout tone={isRequired ? 'good' : 'warning'}>
        <div class="spread">
          <p>{isRequired ? 'Checkouts require a personal key. The license key is not accepted.' : licenseKeyWarning}</p>
          {hasRole('admin') && <ActionButton action={change({ isRequired: !isRequired })} />}
        </div>
      </Callout>
    </div>
  );
}

function change({ isRequired }: { readonly isRequired: boolean }): Action {
  const title = isRequired ? 'Require personal keys' : 'Allow the license key';
  const request = { verb: 'userRequire', isRequired } as const;
  return {
    buttonText: title,
    title,
    isHarmful: true,
    preview: () => previewOf(request),
    run: () => send(request).finally(() => keyActions.value++),
  };
}
