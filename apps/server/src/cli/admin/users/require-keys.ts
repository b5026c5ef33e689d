import { type AdminOptions, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { askingUsers } from './user-requests.ts';

/** `lic user require on|off`. The active setting is not sent again, so that it leaves no entry in the log. */
export function requireKeys(state: 'on' | 'off', options: AdminOptions): Promise<number> {
  const isRequired = state === 'on';
  return administering(options, async (ask) => {
    const changed = (await askingUsers(ask)({ verb: 'userKeys' })).isRequired !== isRequired;
    const { message } = changed
      ? await ask({ verb: 'userRequire', isRequired })
      : { message: `The requirement of personal keys is already ${state}. Nothing has changed.` };
    printAnswer({ message, result: { isRequired, changed } }, options, () => {});
    return 0;
  });
}
