import { Questions } from '@lic/common/src/command-line/questions.ts';
import { askFor } from '@lic/common/src/keys/passphrase.ts';
import { print } from '@lic/common/src/output/print.ts';
import { readToken, tokenFromEnvironment } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { pastedSecret } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';

/** The options of `lic setup` that only a key for hosted seats uses. */
export interface MoveOptions {
  readonly tokenFile?: string;
  readonly yes?: boolean;
}

const consequences = [
  'This key is for hosted seats. The command moves them to your own servers, with their policy, named users, borrows,',
  'used units, administrators and usage record.',
  '  - Once the vendor has accepted the move, checkouts pause for at least six minutes.',
  '  - Seats in use may be lost.',
  '  - Your own servers ignore personal keys: anyone who can reach them can check out seats under whatever name the',
  '    program reports. So the move is refused while personal keys are required.',
  '  - Until the license is signed, you can cancel by rerunning this command with --call-off. After that, the move cannot be undone.',
];

/** Says what a move does. Throws `USAGE` unless the user agrees. */
export async function confirmMove({ yes }: MoveOptions): Promise<void> {
  for (const line of consequences) print(line);
  if (yes === true) return;
  using questions = new Questions(process.stdin);
  if (process.stdin.isTTY && (await questions.confirm('Move the seats?'))) return;
  throw usageError('Nothing was registered. To move the seats without a prompt, pass --yes.');
}

/** An admin's secret. It is never an argument, which other users of the machine could read. */
export async function administratorsSecret({ tokenFile }: MoveOptions): Promise<string> {
  if (tokenFile !== undefined) return readToken(tokenFile);
  let secret = tokenFromEnvironment();
  if (!secret && process.stdin.isTTY)
    secret = pastedSecret(await askFor("An administrator's secret (not shown): ", process.stdin, 'secret'));
  if (secret) return secret;
  throw new LicError(
    'UNAUTHORIZED',
    'Moving hosted seats requires the secret of an administrator with the admin role. Use --token-file FILE or LIC_ADMIN_TOKEN.',
  );
}
