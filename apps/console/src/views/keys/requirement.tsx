import { hasRole } from '../../page/connection.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, ActionButton, send } from '../../parts/confirmation.tsx';
import { countText } from '../../text/numbers.ts';
import { type KeyOwner, keyActions } from './key-requests.tsx';

export const licenseKeyWarning =
  'Anyone who knows the license key can still check out seats under any name, including people who have left.';

interface RequirementProps {
  readonly isRequired: boolean;
  readonly users: readonly KeyOwner[];
}

/** Whether the license key takes seats, and the button that changes it. */
export function Requirement({ isRequired, users }: RequirementProps) {
  const validKeys = users.filter(({ hasExpired }) => !hasExpired).length;
  return (
    <div class="requirement">
      <Callout tone={isRequired ? 'good' : 'warning'}>
        <div class="spread">
          <p>{isRequired ? 'Checkouts require a personal key. The license key is not accepted.' : licenseKeyWarning}</p>
          {hasRole('admin') && <ActionButton action={isRequired ? allowLicenseKey : requireKeys(validKeys)} />}
        </div>
      </Callout>
    </div>
  );
}

function requireKeys(validKeys: number): Action {
  const who =
    validKeys === 0
      ? 'There are no valid personal keys, so no one will be able to check out a seat.'
      : `Only the ${countText(validKeys, 'user')} with a valid personal key will be able to check out seats.`;
  return {
    buttonText: 'Require personal keys',
    title: 'Require personal keys',
    effect: `The license key will stop working for new checkouts, and its queued checkouts will be denied. Existing checkouts are not affected. ${who}`,
    isHarmful: true,
    run: () => change({ isRequired: true }),
  };
}

const allowLicenseKey: Action = {
  buttonText: 'Allow the license key',
  title: 'Allow the license key',
  effect:
    'Anyone who knows the license key will be able to check out seats again under any name, including people who have left.',
  isHarmful: true,
  run: () => change({ isRequired: false }),
};

function change({ isRequired }: { readonly isRequired: boolean }): Promise<string> {
  return send({ verb: 'userRequire', isRequired }).finally(() => keyActions.value++);
}
