import { hasRole } from '../../page/connection.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, ActionButton, send } from '../../parts/confirmation.tsx';
import { countText } from '../../text/numbers.ts';
import { type KeyOwner, keyActions } from './key-requests.tsx';

export const licenseKeyWarning = 'The license key still takes seats under any name, also for somebody who has left.';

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
          <p>{isRequired ? 'Seats need a personal key. The license key takes none.' : licenseKeyWarning}</p>
          {hasRole('admin') && <ActionButton action={isRequired ? allowLicenseKey : requireKeys(validKeys)} />}
        </div>
      </Callout>
    </div>
  );
}

function requireKeys(validKeys: number): Action {
  const who =
    validKeys === 0
      ? 'Nobody has a valid personal key, so nobody can then take a seat.'
      : `Only the ${countText(validKeys, 'name')} with a valid personal key can then take seats.`;
  return {
    buttonText: 'Require personal keys',
    title: 'Require personal keys',
    effect: `The license key takes no more seats, but its running seats go on. ${who}`,
    isHarmful: true,
    run: () => change({ isRequired: true }),
  };
}

const allowLicenseKey: Action = {
  buttonText: 'Allow the license key',
  title: 'Allow the license key',
  effect: 'Whoever knows the license key can take seats again, under any name. That includes people who have left.',
  isHarmful: true,
  run: () => change({ isRequired: false }),
};

function change({ isRequired }: { readonly isRequired: boolean }): Promise<string> {
  return send({ verb: 'userRequire', isRequired }).finally(() => keyActions.value++);
}
